/**
 * Reads the content without a majority, from the database of one member.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol/errors'
import type { Snapshot } from '../../catalog/engine.ts'
import type { EtcdClient } from './client/etcd-client.ts'
import { decodeGeneration, toLogical, type ContentLocation } from './generation.ts'
import { METHODS } from './client/methods.ts'
import { Reader } from './reader.ts'
import type { LocalState } from './local-state.ts'

type Member = Pick<EtcdClient, 'read'>

interface Copy {
  readonly member: Member
  readonly place: ContentLocation
  /** The etcd revision, which differs from the catalog's revision. */
  readonly revision: number
}

/** Reads the member with the newest content. Returns undefined if none answers. */
export async function staleSnapshot(
  client: Pick<EtcdClient, 'members'>,
  local: LocalState,
): Promise<Snapshot | undefined> {
  const asked = client.members().map((one) => unlessCode('any', () => copyOf(alone(one), local)))
  const copies = (await Promise.all(asked)).filter((copy) => copy !== undefined)
  const logical = ({ place, revision }: Copy): number => toLogical(place.generation, revision)
  const [newest] = copies.sort((left, right) => logical(right) - logical(left))
  if (!newest) return undefined
  const { member, place, revision } = newest
  return await new Reader({ client: member, local }).snapshotAt(place, revision)
}

/** A member answers a serializable range without asking the leader. */
function alone(member: Member): Member {
  return {
    read: (method, request, timeoutMs) =>
      member.read(method, { ...request, serializable: true }, timeoutMs),
  }
}

async function copyOf(member: Member, { keyspace }: LocalState): Promise<Copy | undefined> {
  const { header, kvs } = await member.read(METHODS.range, { key: keyspace.generation })
  const place = kvs[0] && { keyspace, generation: decodeGeneration(kvs[0]) }
  return place && { member, place, revision: Number(header?.revision) }
}
