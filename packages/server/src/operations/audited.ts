/**
 * What the audit log says about a write, where the names in its rule are not enough. An empty list
 * means that the call is a heartbeat or has changed nothing, so it gets no line.
 *
 * @module
 */

import {
  isWriteStep,
  type KeyStep,
  type ResourceOperation,
  type Transfer,
  type TxnOperation,
} from '../catalog/index.ts'
import { SENTINEL_ENV } from '../bridges/index.ts'
import type { InstanceRef, Patch } from '../instances/index.ts'
import type { AuditSubject } from '../security/index.ts'
import type { Planes } from './planes.ts'

/** `result` is undefined if the call has failed. Each subject gets a line. */
export type Describe<Args = readonly unknown[], Result = unknown> = (
  args: Args,
  result: Result | undefined,
) => readonly AuditSubject[]

type Descriptions<T> = {
  readonly [K in keyof T]?: T[K] extends (...args: infer Args) => infer Result
    ? Describe<Args, Awaited<Result>>
    : Descriptions<NonNullable<T[K]>>
}

type First<T> = readonly [T, ...unknown[]]

const heartbeat = (): AuditSubject[] => []

const instance = ([{ service, env, id }]: First<InstanceRef>): AuditSubject[] => [
  { name: service, env, id },
]

function patched([ref, patch]: readonly [InstanceRef, Patch, ...unknown[]]): AuditSubject[] {
  return [{ ...instance([ref])[0], action: actionOf(patch) }]
}

const granted: Describe<First<{ readonly name?: string | undefined }>, { readonly id: number }> = (
  [{ name }],
  lease,
) => [{ name, id: lease?.id.toString() }]
const revoked = ([id]: First<number>): AuditSubject[] => [{ id: String(id) }]

const queued = ([{ name, candidate }]: First<{
  readonly name: string
  readonly candidate: string
}>): AuditSubject[] => [{ name, id: candidate }]
const queues = { enter: queued, leave: queued }

const worker = ([{ group, member }]: First<{
  readonly group: string
  readonly member: string
}>): AuditSubject[] => [{ name: group, id: member }]

interface Place {
  readonly type: string
  readonly ns?: string | undefined
  readonly id?: string
}

/** A write by id may concern several namespaces, which only its result names. */
const rows: Describe<First<Place>, { readonly resources: readonly Omit<Place, 'type'>[] }> = (
  [place],
  written,
) => {
  const changed = written?.resources.length ? written.resources : [place]
  return changed.map(({ ns, id }) => ({ name: ns, type: place.type, id }))
}

const transferred = ([{ type, from, to, ids }]: First<Transfer>): AuditSubject[] =>
  ids.map((id) => ({ name: from, type, id, to }))

const ruleSet: Describe<
  First<{ readonly app: string; readonly kind: string }>,
  { readonly hasChanged: boolean }
> = ([{ app, kind }], written) => (written?.hasChanged === false ? [] : [{ name: app, type: kind }])

export const AUDITED: Descriptions<Planes> = {
  instances: {
    register: ([{ ref }], registered) => (registered?.isRenewal ? [] : instance([ref])),
    set: patched,
    setAnywhere: patched,
    cancel: instance,
    cancelAnywhere: instance,
    protect: ([{ service, env }, action]) => [{ name: service, env, action }],
  },
  persistent: {
    register: ([{ ref }], registered) => (registered?.isRenewal ? [] : instance([ref])),
  },
  sentinel: {
    remove: ([app, { ip, port }], isRemoved) =>
      isRemoved === false ? [] : [{ name: app, env: SENTINEL_ENV, id: `${ip}:${port}` }],
  },
  catalog: {
    txn: ([{ then, otherwise }], answer) => {
      const ran = answer?.succeeded === false ? otherwise : then
      return (answer ? ran : [...then, ...otherwise]).flatMap(keyOf)
    },
    marked: {
      apply: ([steps], answer) => (answer?.hasWritten === false ? [] : steps.flatMap(stepOf)),
    },
    sessions: {
      create: (_, session) => [{ id: session?.id }],
      destroy: ([id], hasEnded) => (hasEnded === false ? [] : [{ id }]),
    },
    kvHistory: { keep: ([name]) => [{ name }], forget: ([name]) => [{ name }] },
    sentinelRules: { put: ruleSet, remove: ruleSet, rollback: ruleSet },
    leases: { grant: granted, revoke: revoked },
    keyedLeases: {
      grant: granted,
      revoke: revoked,
      // The heartbeat of raftd's clients also sets their key.
      keepAlive: ([id, { key }], hasWritten) => (hasWritten ? [{ name: key, id: String(id) }] : []),
    },
    leaders: { ...queues, proclaim: queued },
    locks: { ...queues, enterIfFree: queued },
    groups: {
      saveCheckpoint: heartbeat,
      members: { join: worker, edit: worker, leave: worker },
      reports: { acknowledge: heartbeat, report: heartbeat },
    },
    namespaces: {
      change: ([path], written) => [{ name: path, to: written?.namespace.path }],
    },
    resources: {
      add: rows,
      merge: rows,
      delete: rows,
      replace: ([{ ns, type }]) => [{ name: ns, type }],
      batch: ([type, operations]) => operations.map((one) => ({ type, ...rowOf(one) })),
      copy: transferred,
      move: transferred,
    },
    machines: {
      // Agents repeat this call.
      register: ([hostname], placed) => (placed?.created === false ? [] : [{ name: hostname }]),
      rename: ([hostname, to]) => [{ name: hostname, to: to.hostname }],
    },
    subtrees: { restore: ([, { ns, isDryRun }]) => (isDryRun === true ? [] : [{ name: ns }]) },
    backups: {
      // The only read with a line, since it copies every value.
      open: () => [{}],
      restore: ([, options]) => (options?.isDryRun === true ? [] : [{}]),
    },
  },
  catalogMembers: {
    transfer: ([to], leader) => [{ to: leader ?? to }],
  },
}

/**
 * These store the principal, for `explain` or the history of a key. The number is the index of the
 * argument that takes it.
 */
export const SIGNED: ReadonlyMap<string, number> = new Map([
  ['instances.set', 2],
  ['instances.setAnywhere', 2],
  ['instances.cancel', 2],
  ['instances.cancelAnywhere', 2],
  ['sentinel.remove', 2],
  ['catalog.kv.put', 2],
  ['catalog.kv.delete', 1],
  ['catalog.kv.deletePrefix', 1],
  ['catalog.txn', 1],
  ['catalog.marked.put', 2],
  ['catalog.marked.apply', 1],
  ['catalog.sessions.create', 1],
  ['catalog.sentinelRules.put', 2],
  ['catalog.sentinelRules.remove', 1],
  ['catalog.sentinelRules.rollback', 1],
])

function actionOf({ statusOverride }: Patch): string | undefined {
  if (statusOverride === undefined) return undefined
  return statusOverride === null ? 'lift' : statusOverride
}

function keyOf(operation: TxnOperation): AuditSubject[] {
  if ('put' in operation) return [{ name: operation.put.key, action: 'put' }]
  if ('delete' in operation) return [{ name: operation.delete.key, action: 'delete' }]
  return 'get' in operation ? [] : [{ name: operation.deletePrefix.prefix, action: 'deletePrefix' }]
}

function stepOf({ kind, key }: KeyStep): AuditSubject[] {
  return isWriteStep({ kind }) ? [{ name: key, action: kind }] : []
}

function rowOf(operation: ResourceOperation): AuditSubject {
  if ('add' in operation) return { name: operation.add.ns, id: operation.add.id, action: 'add' }
  const { ns, id } = 'update' in operation ? operation.update : operation.delete
  return { name: ns, id, action: 'update' in operation ? 'update' : 'delete' }
}
