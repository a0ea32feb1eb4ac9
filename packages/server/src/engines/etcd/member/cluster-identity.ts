/**
 * The identity and history of a cluster whose nodes run its etcd members. Both are stored in etcd,
 * so all nodes of the cluster see the same values.
 *
 * @module
 */

import { invariant } from '@rollcall/runtime'
import { isAbsent } from '../commits/compare-request.ts'
import { decodeGeneration } from '../generation.ts'
import { Keyspace } from '../keyspace.ts'
import type { EtcdMember } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import type { Ask } from './any-member.ts'

export interface ClusterIdentity {
  /** A random token that identifies the cluster. */
  readonly token: string
  /** Epoch milliseconds. */
  readonly foundedAtMs: number
}

/**
 * Information that members report only when they have a majority, so their nodes have to remember
 * it.
 */
export interface ClusterState {
  readonly identity: ClusterIdentity
  readonly members: readonly EtcdMember[]
}

/**
 * Information about one member's data. Like `ClusterState`, it can only be read with a majority, so
 * the node has to remember it.
 */
export interface MemberHistory {
  /** The offset that is added to etcd revisions; see `Generation`. */
  readonly base: number
  /** The time of the last recovery; 0 if there was none. */
  readonly recoveredAtMs: number
}

/**
 * Reads the cluster's identity and members. A new cluster gets the identity `fresh`. Needs a
 * majority, and rejects with an `EtcdFailure`.
 */
export async function readCluster(
  ask: Ask,
  prefix: string,
  fresh: ClusterIdentity,
): Promise<ClusterState> {
  const identity = await readOrCreateIdentity(ask, prefix, fresh)
  return { identity, members: (await ask(METHODS.memberList, {})).members }
}

/** Needs a majority, and rejects with an `EtcdFailure`. */
export async function readHistory(ask: Ask, prefix: string): Promise<MemberHistory> {
  const { generation, recovered } = new Keyspace(prefix)
  const success = [generation, recovered].map((key) => ({ request_range: { key } }))
  const { responses } = await ask(METHODS.txn, { compare: [], success })
  const [active, last] = responses.map(({ response_range: range }) => range?.kvs[0])
  return {
    base: active ? decodeGeneration(active).base : 0,
    recoveredAtMs: Number(last?.value.toString() ?? 0),
  }
}

async function readOrCreateIdentity(
  ask: Ask,
  prefix: string,
  fresh: ClusterIdentity,
): Promise<ClusterIdentity> {
  const key = Buffer.from(`${prefix}/!cluster`)
  const [known] = (await ask(METHODS.range, { key })).kvs
  if (known) return JSON.parse(known.value.toString()) as ClusterIdentity
  const value = Buffer.from(JSON.stringify(fresh))
  const { succeeded, responses } = await ask(METHODS.txn, {
    compare: [isAbsent(key)],
    success: [{ request_put: { key, value } }],
    failure: [{ request_range: { key } }],
  })
  if (succeeded) return fresh
  const stored = responses[0]?.response_range?.kvs[0]?.value
  invariant(stored !== undefined, 'a key that exists has a value')
  return JSON.parse(stored.toString()) as ClusterIdentity
}
