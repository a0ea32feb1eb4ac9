/**
 * Validates what users write into a worker group.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import { decodeJson, encodeJson } from '../engine/json-value.ts'
import { GROUP_PUBLICATION, GROUP_SPEC } from '../key-schema.ts'
import { GROUP_LIMITS, KV_LIMITS } from '../limits.ts'
import { checkText } from '../refusals.ts'
import type {
  Checkpoint,
  PublicationRecord,
  GroupSpec,
  WorkerRecord,
  Shard,
} from './group-records.ts'

/**
 * Validates a group's settings and returns their stored form. Throws `invalid_argument` or
 * `limit_exceeded`.
 */
export function encodeSpec(spec: GroupSpec): Uint8Array {
  const { source, affinity, debounceMs, graceMs, elastic } = spec
  if ('count' in source) checkLimit('shards in a group', GROUP_LIMITS.shards, source.count)
  if ('shards' in source) checkShards(source.shards)
  if (affinity !== undefined) checkGroupName('affinity', affinity)
  checkLimit('ms of debounceMs', GROUP_LIMITS.debounceMs, debounceMs)
  checkLimit('ms of graceMs', GROUP_LIMITS.waitMs, graceMs)
  if (elastic) {
    checkLimit('ms of cooldownMs', GROUP_LIMITS.waitMs, elastic.cooldownMs)
    checkLimit('members in a group', GROUP_LIMITS.members, elastic.max)
    if (elastic.min > elastic.max || elastic.shardsPerMember < 1) {
      const message = 'elastic needs min <= max, and at least one shard per member.'
      throw invalidArgument(message, { field: 'elastic' })
    }
  }
  const value = encodeJson(spec)
  checkLimit('bytes of a group', KV_LIMITS.valueBytes, value.length)
  return value
}

export function checkMember({ weight, capacity, labels }: Omit<WorkerRecord, 'state'>): void {
  if (weight < 1) throw invalidArgument('The weight must be at least 1.', { field: 'weight' })
  checkLimit('weight', GROUP_LIMITS.weight, weight)
  checkLimit('shards of a member', GROUP_LIMITS.shardsPerMember, capacity)
  const pairs = Object.entries(labels)
  checkLimit('labels', GROUP_LIMITS.labels, pairs.length)
  for (const text of pairs.flat()) checkText('label', text, GROUP_LIMITS.nameBytes)
}

export function checkShardIds(ids: readonly string[]): void {
  checkLimit('shards of a member', GROUP_LIMITS.shardsPerMember, ids.length)
  for (const id of ids) checkLimit('shard id bytes', GROUP_LIMITS.shardIdBytes, jsonBytes(id))
}

/**
 * Whether a value is a valid record for this part of a group. Check this before reading external
 * data, such as a backup.
 */
export function isGroupRecord(part: string, value: Uint8Array): boolean {
  try {
    const record = decodeJson(value) as Partial<GroupSpec & PublicationRecord & Checkpoint> | null
    if (part === GROUP_SPEC) return encodeSpec(record as GroupSpec).length > 0
    if (part === GROUP_PUBLICATION) {
      return Number.isSafeInteger(record?.generation) && Array.isArray(record?.recent)
    }
    return Number.isSafeInteger(record?.token) && typeof record?.dataBase64 === 'string'
  } catch {
    return false
  }
}

/** Whether a text is short enough for the payload of a shard. */
export function isPayload(text: string): boolean {
  return jsonBytes(text) <= GROUP_LIMITS.payloadBytes
}

function checkShards(shards: readonly Shard[]): void {
  const { shards: shardsMax, shardIdBytes, payloadBytes, nameBytes } = GROUP_LIMITS
  checkLimit('shards in a group', shardsMax, shards.length)
  const ids = new Set<string>()
  for (const { id, payload, label = '' } of shards) {
    if (id === '') throw invalidArgument('The id of a shard must not be empty.', { field: 'id' })
    checkText('shard id', id, shardIdBytes)
    checkText('label', label, nameBytes)
    checkLimit('shard id bytes', shardIdBytes, jsonBytes(id))
    checkLimit('payload bytes', payloadBytes, jsonBytes(payload))
    if (ids.has(id)) {
      throw invalidArgument(`The shard "${id}" is listed twice.`, { field: 'source.shards' })
    }
    ids.add(id)
  }
}

export function checkGroupName(what: string, name: string): void {
  if (name === '') throw invalidArgument(`The ${what} must not be empty.`, { field: what })
  checkText(what, name, GROUP_LIMITS.nameBytes)
}

function jsonBytes(text: string | undefined): number {
  return text === undefined ? 0 : Buffer.byteLength(JSON.stringify(text)) - 2
}
