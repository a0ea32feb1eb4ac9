/**
 * Checks whether the view can read an entry. Every start of the node reads all entries, so an entry
 * that cannot be read would stop it each time. `check-tree.ts` checks the tree of namespaces.
 *
 * Entries of unknown families are kept, since a newer version may know them.
 *
 * @module
 */

import type { TSchema } from 'typebox'
import { DEFINITION_PARTS, isPlace } from '../definitions/definition-record.ts'
import { DrainRecord } from '../groups/drains.ts'
import { decodeRecord } from '../json-record.ts'
import {
  FAMILY,
  KV_PREFIX,
  LEASE_PREFIX,
  leaseInnerKey,
  leaseMetaKey,
  ownerKey,
  parseDefinitionKey,
  parseDrainKey,
  parseGroupKey,
  parseLeaseKey,
  parseSentinelKey,
  parseSentinelRulesKey,
  parseTypeKey,
  sentinelKey,
} from '../key-schema.ts'
import { isGroupRecord } from '../groups/group-checks.ts'
import { StoredMeta } from '../leases/lease-meta.ts'
import { AgentRecord } from '../machines/ip-origin.ts'
import { isType } from '../resource-types/type-table.ts'
import { decodeRules } from '../sentinel/rule-table.ts'
import { SentinelRecord } from '../sentinel/sentinel-table.ts'
import { MARKS, parseMarkKey, parseSessionKey, SessionRecord } from '../sessions/records.ts'
import { KV_LIMITS } from '../limits.ts'
import type { BackupEntry } from './parse-line.ts'

/** The invalid part of an entry. */
export type EntryFault = 'key' | 'value' | 'lease'

type Check = (entry: BackupEntry) => EntryFault | undefined

const CHECKS: ReadonlyMap<string, Check> = new Map<string, Check>([
  [FAMILY.kv, checkKv],
  [FAMILY.lease, checkLease],
  [FAMILY.owner, checkOwner],
  [FAMILY.group, checkGroup],
  [FAMILY.drain, checkDrain],
  [FAMILY.type, checkType],
  [FAMILY.agent, ({ value }) => checkRecord(AgentRecord, value)],
  [FAMILY.sentinel, checkSentinel],
  [FAMILY.sentinelRules, checkSentinelRules],
  [FAMILY.definition, checkDefinition],
  [FAMILY.mark, checkMark],
  [FAMILY.session, checkSession],
])

const ANY_FAMILY = /^[a-z]\//

/** Returns the invalid part of an entry, or undefined if the entry is valid. */
export function faultOf(entry: BackupEntry): EntryFault | undefined {
  if (!ANY_FAMILY.test(entry.key)) return 'key'
  return CHECKS.get(entry.key.charAt(0))?.(entry)
}

function checkKv({ key, value }: BackupEntry): EntryFault | undefined {
  const bytes = Buffer.byteLength(key) - KV_PREFIX.length
  if (bytes < 1 || bytes > KV_LIMITS.keyBytes) return 'key'
  return value.length > KV_LIMITS.valueBytes ? 'value' : undefined
}

function checkLease({ key, value, lease }: BackupEntry): EntryFault | undefined {
  const place = key.startsWith(LEASE_PREFIX) ? parseLeaseKey(key) : undefined
  if (!place) return 'key'
  const { id } = place
  // The catalog builds these keys from the lease id, so it would never find a key that spells the
  // number differently.
  const isPlain =
    id > 0 && key === (place.kind === 'meta' ? leaseMetaKey(id) : leaseInnerKey(id, place.key))
  if (!isPlain) return 'key'
  if (place.kind === 'inner') return lease === 0 ? 'lease' : undefined
  if (lease !== id) return 'lease'
  return checkRecord(StoredMeta, value)
}

function checkOwner({ key, value, lease }: BackupEntry): EntryFault | undefined {
  if (lease === 0 || key !== ownerKey(lease)) return 'lease'
  return value.length > 0 ? undefined : 'value'
}

function checkType({ key, value }: BackupEntry): EntryFault | undefined {
  const { kind, type } = parseTypeKey(key)
  if (kind !== 'type' || type === '') return 'key'
  return isType(value) ? undefined : 'value'
}

function checkSentinel({ key, value }: BackupEntry): EntryFault | undefined {
  const place = parseSentinelKey(key)
  if (!place || place.app === '' || sentinelKey(place) !== key) return 'key'
  return checkRecord(SentinelRecord, value)
}

function checkSentinelRules({ key, value }: BackupEntry): EntryFault | undefined {
  if (!parseSentinelRulesKey(key)) return 'key'
  return decodeRules(value) ? undefined : 'value'
}

function checkDefinition({ key, value }: BackupEntry): EntryFault | undefined {
  const parsed = parseDefinitionKey(key)
  if (!parsed || !isPlace(parsed.place)) return 'key'
  return checkRecord(DEFINITION_PARTS[parsed.part], value)
}

function checkGroup({ key, value }: BackupEntry): EntryFault | undefined {
  return isGroupRecord(parseGroupKey(key).part, value) ? undefined : 'value'
}

function checkDrain({ key, value }: BackupEntry): EntryFault | undefined {
  return parseDrainKey(key) ? checkRecord(DrainRecord, value) : 'key'
}

function checkMark({ key, value }: BackupEntry): EntryFault | undefined {
  const kind = parseMarkKey(key)?.kind
  return kind && checkRecord(MARKS[kind], value)
}

function checkSession({ key, value }: BackupEntry): EntryFault | undefined {
  return parseSessionKey(key).isAlive ? undefined : checkRecord(SessionRecord, value)
}

function checkRecord(schema: TSchema, value: Uint8Array): EntryFault | undefined {
  return decodeRecord(schema, value) === undefined ? 'value' : undefined
}
