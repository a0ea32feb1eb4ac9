/**
 * Stores the checkpoints of shards.
 *
 * A member may save a checkpoint until it has released the shard. The commit compares the two
 * records that release a shard (the assignment and the acknowledgement), so it always precedes the
 * next grant. A view that contains that grant therefore also contains the checkpoint.
 *
 * @module
 */

import { checkLimit, RegistryError } from '@rollcall/protocol/errors'
import type { WriteOutcome } from '../catalog-core.ts'
import type { Compare } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { encodeJson } from '../engine/json-value.ts'
import { groupPartKey } from '../key-schema.ts'
import { GROUP_LIMITS } from '../limits.ts'
import { commitOrLose, Lost } from '../concurrency/lost-races.ts'
import type { WorkerMembership } from './group-members.ts'
import { ackOf, AWAY, unreleased, type Checkpoint } from './group-records.ts'
import type { GroupEntry } from './group-table.ts'
import { groupOf, put, writeGroup, type GroupWriteParts } from './group-writes.ts'

export interface CheckpointRequest extends WorkerMembership {
  readonly shard: string
  readonly token: number
  readonly data: Uint8Array
  /**
   * Orders the saves of one owner. A request is ignored if a request with the same or a higher
   * number has already been stored.
   */
  readonly sequence?: number | undefined
}

/** See `Groups.saveCheckpoint`. */
export async function saveCheckpoint(
  parts: GroupWriteParts,
  request: CheckpointRequest,
): Promise<WriteOutcome> {
  const { core } = parts
  const { group, shard, token, data, sequence } = request
  checkLimit('checkpoint bytes', GROUP_LIMITS.checkpointBytes, data.length)
  // The member may have received its grant from a node whose view is ahead of this node's.
  if (token > core.view.revision) await core.readable({ consistency: 'linearizable' })
  const key = groupPartKey(group, 'checkpoint', shard)
  const dataBase64 = Buffer.from(data).toString('base64')
  const value = encodeJson({ token, dataBase64, sequence } satisfies Checkpoint)
  const attempt = async () => {
    const entry = groupOf(core, group)
    const compares = whileHeld(entry, request)
    if (sequence !== undefined) {
      const last = entry.checkpoints.get(shard)
      if (last?.token === token && (last.sequence ?? -1) >= sequence)
        return { revision: last.revision }
      compares.push(unchanged(key, last?.revision ?? 0))
    }
    const revision = await commitOrLose(core, { compares, then: [put(key, value)] })
    return revision instanceof Lost ? revision : { revision }
  }
  return writeGroup(parts, { group, attempt })
}

/** Returns compares that hold as long as the member has the shard. Throws `not_holder`. */
function whileHeld(
  { assignments, acks, checkpoints }: GroupEntry,
  request: CheckpointRequest,
): Compare[] {
  const { group, member, inc, shard, token } = request
  const own = assignments.get(member)
  const ack = ackOf(acks, member, inc)
  if (own?.inc !== inc || (ack?.generation ?? 0) >= AWAY) throw notOwner(request)
  const assigned = unchanged(groupPartKey(group, 'assignment', member), own.revision)
  if (own.shards.get(shard)?.token === token) return [assigned]
  const revoked = unreleased(own, ack).get(shard)
  const isPossible = token >= (checkpoints.get(shard)?.token ?? 0) && token < own.revision
  if (!revoked || !(revoked.token === undefined ? isPossible : revoked.token === token)) {
    throw notOwner(request)
  }
  return [assigned, unchanged(groupPartKey(group, 'ack', member), acks.get(member)?.revision ?? 0)]
}

function notOwner({ member, shard, token }: CheckpointRequest): RegistryError {
  const message = `"${member}" does not have shard "${shard}" with token ${token}; stop the work on it.`
  return new RegistryError('not_holder', message, { details: { member, shard, token } })
}
