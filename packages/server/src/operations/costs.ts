/**
 * What a call takes from the limits of its principal, and what it adds to the memory of the nodes.
 * A write costs `ONE_WRITE`, unless its row in the table names a function of this file.
 *
 * @module
 */

import { MACHINE_SERVICE, unlessCode } from '@rollcall/protocol'
import {
  SENTINEL_ENV,
  sentinelIdOf,
  type ConnectedRequest,
  type Growth,
  type GrowthKind,
  type Heartbeat,
  type AgentReport,
} from '../bridges/index.ts'
import {
  sizeOfKey,
  type CheckpointRequest,
  type KeyedLeaseEntry,
  type KeyStep,
  type Queues,
  type Txn,
  type TxnOperation,
} from '../catalog/index.ts'
import type { InstanceRef, Patch } from '../instances/index.ts'
import type { Planes } from './planes.ts'

export interface Cost {
  readonly writes: number
  /** The number of instances that the call adds, minus those that it removes. */
  readonly instances?: number
  /** What else the call adds to the shares of its principal. */
  readonly adds?: Growth
  /** If true, the rate limit never refuses the call. */
  readonly isUnrated?: boolean
  /** For each branch that may run, the bytes that each key gains or loses. */
  readonly keyBytes?: readonly ReadonlyMap<string, number>[]
}

/** The cost of heartbeats, and of calls that repeat what already exists. No limit refuses them. */
export const FREE: Cost = { writes: 0 }
/**
 * The cost of a removal. No limit refuses a removal, or the later calls of its request, which clean
 * up after it.
 */
export const REMOVAL: Cost = { writes: 0 }
export const ONE_WRITE: Cost = { writes: 1 }
export const NEW_SESSION: Cost = { writes: 1, adds: { sessions: 1 } }
export const NEW_LEASE: Cost = { writes: 1, adds: { leases: 1 } }
export const SEARCH: Cost = { writes: 0, isUnrated: true, adds: { searches: 1 } }
const NEW_INSTANCE: Cost = { writes: 1, instances: 1 }

/**
 * Acquiring an existing key with a value up to this size does not count as growth. The value names
 * the holder, and the next holder may have a longer name.
 */
const LOCK_VALUE_BYTES = 1_024

/** A value of undefined deletes the key. */
type KeyWrite = readonly [key: string, value: Uint8Array | undefined]

type LockStep = Extract<KeyStep, { readonly value: Uint8Array; readonly session: string }>
type OfInstance = { readonly ref: InstanceRef }

export function costOfRegistration({ limits }: Planes, { ref }: OfInstance): Cost {
  return limits.instances.has(ref) ? FREE : NEW_INSTANCE
}

/** The request replaces the instances that its connection has in the service. */
export function costOfConnected({ limits, connected }: Planes, request: ConnectedRequest): Cost {
  const { env, service } = request
  const ids = new Set(request.instances.map(({ id }) => id))
  const added = [...ids].filter((id) => !limits.instances.has({ env, service, id })).length
  const removed = connected.heldBy(request).filter(({ id }) => !ids.has(id)).length
  return added === 0 ? FREE : { writes: added, instances: Math.max(0, added - removed) }
}

export function costOfDefinition(planes: Planes, request: OfInstance): Cost {
  const { catalog, instances } = planes
  const isDefined = catalog.definitions.get(instances.resolve(request.ref)) !== undefined
  if (isDefined) return FREE
  const cost = costOfRegistration(planes, request)
  return { ...cost, isUnrated: cost === FREE, adds: { persistentInstances: 1 } }
}

/** A dry run is refused whenever the real write would be, but it does not count as a write. */
export function costOfDryRun(planes: Planes, request: OfInstance): Cost {
  const cost = costOfDefinition(planes, request)
  return cost === FREE ? FREE : { ...cost, writes: 0 }
}

export function costOfSentinelBeat(planes: Planes, heartbeat: Heartbeat): Cost {
  const { zone } = planes.instances.place
  const ref = { env: SENTINEL_ENV, zone, service: heartbeat.app, id: sentinelIdOf(heartbeat) }
  return costOfRegistration(planes, { ref })
}

/**
 * A report under a new hostname adds no instance, because it replaces the instance of the old
 * hostname.
 */
export function costOfReport(planes: Planes, { oldHostname, newHostname }: AgentReport): Cost {
  const { env } = planes.instances.place
  const isKnown = (id: string): boolean => {
    const key = { env, service: MACHINE_SERVICE, id }
    return unlessCode('ambiguous_zone', () => planes.limits.instances.has(key)) ?? true
  }
  if (isKnown(newHostname)) return FREE
  return isKnown(oldHostname) ? ONE_WRITE : NEW_INSTANCE
}

/** Registering a known machine is free, because agents repeat that call. */
export function costOfMachine({ catalog }: Planes, hostname: string): Cost {
  return catalog.machines.find(hostname).length > 0 ? FREE : ONE_WRITE
}

/**
 * Starting or ending a drain is free, because it is a step of a shutdown, and of a cancel with
 * Eureka or Consul.
 */
export function costOfPatch(_planes: Planes, _ref: InstanceRef, { statusOverride }: Patch): Cost {
  return statusOverride === undefined ? ONE_WRITE : FREE
}

/**
 * A repeated request is free: a waiting candidate keeps sending it, and would lose its place if it
 * were refused.
 */
export function costOfCandidacy(
  queues: Pick<Queues, 'queue'>,
  { name, candidate }: Readonly<Record<'name' | 'candidate', string>>,
): Cost {
  return queues.queue(name).some((one) => one.candidate === candidate) ? FREE : ONE_WRITE
}

/** A checkpoint needs room only if it is larger than the previous checkpoint of its shard. */
export function costOfCheckpoint({ catalog }: Planes, request: CheckpointRequest): Cost {
  return { writes: 0, isUnrated: true, adds: catalog.usage.ofCheckpoint(request) }
}

export function costOfPut(planes: Planes, key: string, value: Uint8Array): Cost {
  return costOfKeys(planes, [[key, value]])
}

/** Which branch runs is known only at the commit, so the costlier branch counts. */
export function costOfTxn(planes: Planes, txn: Txn): Cost {
  const then = txn.then.flatMap(writeOf)
  const otherwise = txn.otherwise.flatMap(writeOf)
  const one = costOfKeys(planes, then)
  const other = costOfKeys(planes, otherwise)
  const writes = Math.max(one.writes, other.writes)
  return writes === 0
    ? FREE
    : { writes, keyBytes: [one, other].flatMap(({ keyBytes = [] }) => keyBytes) }
}

/** The release of a lock writes a value too, but is free, so that no limit keeps a lock held. */
export function costOfSteps(planes: Planes, steps: readonly KeyStep[]): Cost {
  const writes = steps.flatMap((step): KeyWrite[] => {
    if (step.kind === 'delete') return [[step.key, undefined]]
    const isWrite = step.kind === 'put' || (step.kind === 'acquire' && !isHeld(planes, step))
    return isWrite ? [[step.key, step.value]] : []
  })
  return costOfKeys(planes, writes)
}

/**
 * The heartbeat of raftd clients also sets their key. It counts as growth only if the key is new.
 */
export function costOfLeaseEntry({ catalog }: Planes, id: number, entry: KeyedLeaseEntry): Cost {
  const name = catalog.keySizes.leaseWithout(id, entry.key)
  if (name === undefined) return FREE
  return { writes: 1, keyBytes: [new Map([[name, sizeOfKey(entry.key, entry.value)]])] }
}

export function costOfCount(writes: number): Cost {
  return writes === 0 ? FREE : { writes }
}

export const growthOfLease = (): GrowthKind => 'leases'

/** Taking over an existing lock is no growth, even if the next holder has a longer name. */
export function growthOfSteps(
  { catalog }: Planes,
  steps: readonly KeyStep[],
): GrowthKind | undefined {
  const grows = (step: KeyStep): boolean =>
    step.kind === 'acquire'
      ? step.value.length > LOCK_VALUE_BYTES || catalog.keySizes.of(step.key) === 0
      : step.kind === 'put'
  return steps.some(grows) ? 'data' : undefined
}

function costOfKeys({ catalog: { keySizes } }: Planes, all: readonly KeyWrite[]): Cost {
  const keyBytes = new Map<string, number>()
  let writes = 0
  for (const [key, value] of all) {
    keyBytes.set(key, (value ? sizeOfKey(key, value) : 0) - keySizes.of(key))
    if (value) writes += 1
  }
  return writes === 0 ? FREE : { writes, keyBytes: [keyBytes] }
}

/** Whether an acquire only repeats the current holder's acquire. */
function isHeld({ catalog }: Planes, { key, session, value }: LockStep): boolean {
  const found = catalog.marked.get(key)
  return found?.holder === session && Buffer.compare(found.value, value) === 0
}

function writeOf(operation: TxnOperation): KeyWrite[] {
  if ('put' in operation) return [[operation.put.key, operation.put.value]]
  return 'delete' in operation ? [[operation.delete.key, undefined]] : []
}
