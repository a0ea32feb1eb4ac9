/**
 * Transactions on users' keys.
 *
 * @module
 */

import { checkLimit, invalidArgument, type RegistryError } from '@rollcall/protocol/errors'
import { invariant } from '@rollcall/runtime'
import type { VersionAuthor } from '../history/history-record.ts'
import type { WriteOptions } from '../idempotency/idempotency.ts'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Compare, Operation, OperationResult, KeyValue } from '../engine.ts'
import { firstBelow } from '../engine/key-order.ts'
import { kvKey, userKey } from '../key-schema.ts'
import { toUserEntry } from './kv-feed.ts'
import type { AmongLeases } from '../leases/find-lease.ts'
import { useLeases } from '../leases/lease-use.ts'
import { KV_LIMITS, TXN_LIMITS } from '../limits.ts'
import {
  checkDeletePrefix,
  checkFlags,
  checkKey,
  checkRevision,
  checkText,
  checkValue,
} from '../refusals.ts'
import { writeFlags } from '../sessions/records.ts'
import type { KvParts } from './kv.ts'

/** A condition on the users' keys. */
export type TxnCompare =
  | { readonly key: string; readonly exists: boolean }
  | { readonly key: string; readonly modRevision: number; readonly op?: '=' | '<' | '>' }
  | { readonly key: string; readonly createRevision: number; readonly op?: '=' | '<' | '>' }
  | { readonly key: string; readonly value: Uint8Array }
  | { readonly prefix: string; readonly empty: true }
  | { readonly prefix: string; readonly unchangedSince: number }

export type TxnOperation =
  | {
      readonly put: {
        readonly key: string
        readonly value: Uint8Array
        readonly lease?: number
        /** The new flags. By default, the key keeps its flags. */
        readonly flags?: string
      }
    }
  | { readonly delete: { readonly key: string } }
  | { readonly deletePrefix: { readonly prefix: string } }
  | { readonly get: { readonly key: string } }

export type TxnResult =
  | { readonly put: { readonly modRevision: number } }
  | { readonly deleted: number }
  | { readonly get: KeyValue | null }

export interface Txn {
  readonly compares: readonly TxnCompare[]
  readonly then: readonly TxnOperation[]
  readonly otherwise: readonly TxnOperation[]
}

export type TxnOptions = WriteOptions & AmongLeases & VersionAuthor

export interface TxnAnswer extends WriteOutcome {
  readonly succeeded: boolean
  readonly results: readonly TxnResult[]
}

export async function runTxn(
  { core, idempotent, syntax }: KvParts,
  txn: Txn,
  options: TxnOptions = {},
): Promise<TxnAnswer> {
  const thenFlags = flagWrites(txn.then)
  const otherFlags = flagWrites(txn.otherwise)
  const count = txn.then.length + txn.otherwise.length + thenFlags.length + otherFlags.length
  checkLimit('operations in one commit', TXN_LIMITS.operations, count)
  const compares = txn.compares.map(toCompare)
  const then = toBranch(txn.then)
  const otherwise = toBranch(txn.otherwise)
  return idempotent.once(options.idempotency, async (receipt) => {
    const commit = {
      compares,
      then: [...then, ...thenFlags, ...(await usedBy(core, txn.then, options)), ...receipt],
      otherwise: [
        ...otherwise,
        ...otherFlags,
        ...(await usedBy(core, txn.otherwise, options)),
        ...receipt,
      ],
    }
    const result = await syntax.commit(commit, options)
    const { revision, succeeded } = result
    // The results of added operations come last.
    const asked = succeeded ? then : otherwise
    const results = asked.map((_, at) => presentResult(result.results[at], revision))
    return { succeeded, results, revision, isBehind: !(await core.waitForView(revision)) }
  })
}

async function usedBy(
  core: CatalogCore,
  operations: readonly TxnOperation[],
  how: AmongLeases,
): Promise<readonly Operation[]> {
  const leases = operations.flatMap((operation) =>
    'put' in operation && operation.put.lease !== undefined ? [operation.put.lease] : [],
  )
  return leases.length === 0 ? [] : useLeases(core, leases, how)
}

function flagWrites(operations: readonly TxnOperation[]): readonly Operation[] {
  return operations.flatMap((operation) => {
    if (!('put' in operation) || operation.put.flags === undefined) return []
    checkFlags(operation.put.flags)
    return [writeFlags(operation.put.key, operation.put.flags)]
  })
}

function toCompare(compare: TxnCompare): Compare {
  if ('prefix' in compare) {
    checkText('prefix', compare.prefix, KV_LIMITS.keyBytes)
    const prefix = kvKey(compare.prefix)
    if ('empty' in compare) return { kind: 'empty', prefix }
    checkRevision('unchangedSince', compare.unchangedSince)
    return { kind: 'unchanged_since', prefix, revision: compare.unchangedSince }
  }
  checkKey(compare.key)
  const key = kvKey(compare.key)
  if ('exists' in compare) return { kind: 'exists', key, exists: compare.exists }
  if ('value' in compare) {
    checkValue(compare.value)
    return { kind: 'value', key, value: compare.value }
  }
  const [of, revision] =
    'modRevision' in compare
      ? (['mod', compare.modRevision] as const)
      : (['create', compare.createRevision] as const)
  checkRevision(of === 'mod' ? 'modRevision' : 'createRevision', revision)
  return { kind: 'revision', key, of, is: compare.op ?? '=', revision }
}

/**
 * Converts a branch. Rejects double writes before the engine would, so that the error names the key
 * as the user knows it.
 */
function toBranch(operations: readonly TxnOperation[]): readonly Operation[] {
  const written = new Set<string>()
  const cleared: string[] = []
  const branch = operations.map((operation) => {
    const mapped = toOperation(operation)
    if (mapped.kind === 'put' || mapped.kind === 'delete') {
      if (written.has(mapped.key)) throw twice(mapped.key)
      written.add(mapped.key)
    } else if (mapped.kind === 'delete_prefix') cleared.push(mapped.prefix)
    return mapped
  })
  const below = firstBelow(cleared, [...written])
  if (below !== undefined) throw twice(below)
  return branch
}

function toOperation(operation: TxnOperation): Operation {
  if ('put' in operation) {
    const { key, value, lease } = operation.put
    checkKey(key)
    checkValue(value)
    const put = { kind: 'put', key: kvKey(key), value } as const
    return lease === undefined ? put : { ...put, lease }
  }
  if ('deletePrefix' in operation) {
    const { prefix } = operation.deletePrefix
    checkDeletePrefix(prefix)
    return { kind: 'delete_prefix', prefix: kvKey(prefix) }
  }
  const [kind, { key }] =
    'delete' in operation
      ? (['delete', operation.delete] as const)
      : (['get', operation.get] as const)
  checkKey(key)
  return { kind, key: kvKey(key) }
}

function presentResult(result: OperationResult | undefined, revision: number): TxnResult {
  invariant(result !== undefined, 'an engine answers every operation')
  if (result.kind === 'put') return { put: { modRevision: revision } }
  if (result.kind === 'deleted') return { deleted: result.count }
  return { get: result.entry ? toUserEntry(result.entry) : null }
}

function twice(stored: string): RegistryError {
  const key = userKey(stored)
  return invalidArgument(`One branch writes the key "${key}" twice.`, { key })
}
