/**
 * The identity and the history of a cluster whose nodes run its members. They are stored in etcd, so
 * all nodes of the cluster have the same ones.
 *
 * @module
 */

import { invariant } from '@rollcall/runtime'
import { isAbsent } from '../commits/compare-request.ts'
import { decodeGeneration } from '../generation.ts'
import { Keyspace } from '../keyspace.ts'
import type { EtcdMember } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import type { Ask } from './membership.ts'

export interface ClusterIdentity {
  /** Random. */
  readonly token: string
  /** Epoch milliseconds. */
  readonly foundedAtMs: number
}

/** What members only report with a majority, so that their nodes have to remember it. */
export interface ClusterState {
  readonly identity: ClusterIdentity
  readonly members: readonly EtcdMember[]
}

/** The same about the data of one member. */
export interface MemberHistory {
  /** Added to the revisions of etcd. */
  readonly base: number
  /** The time of the last recovery; 0 if there was none. */
  readonly recoveredAtMs: number
}

/** A new cluster gets the identity `fresh`. Needs a majority, and rejects with an `EtcdFailure`. */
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
