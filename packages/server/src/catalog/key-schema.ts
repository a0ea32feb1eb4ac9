/**
 * The layout of the keys in the engine. Each key is a one-letter family prefix, followed by the
 * names that users chose. A name is escaped if more segments follow it, so that it cannot collide
 * with another name. The last segment is stored unescaped.
 *
 * ```
 * n/<parentId>/<name>         the id of a namespace; this key makes names unique among siblings
 * i/<id>                      a namespace: parent, name, kind, match, comment
 * r/<nsId>/<type>/<key>       a resource; its primary key, or `~<id>` where the type has none
 * r/<nsId>/!v/<type>          put whenever a resource leaves the list
 * t/<nsId>/…                  the same for templates
 * y/<type>                    the description of a type
 * y/<type>/!hold              the lock of the type; see `concurrency/type-locks.ts`
 * h/<hostname>                put whenever a machine appears in the tree; also with the folded name
 * h/%match                    put whenever a leaf gets a `match` rule
 * a/<hostname>                the last report of a machine's agent; see `machines/ip-origin.ts`
 * k/<key>                     a user's key
 * l/<id>/!meta                a lease: name, ttl, state, kind
 * l/<id>/k/<key>              a key inside a raftd lease, under an engine lease of its own
 * o/<id>                      the principal that owns a lease; attached to it
 * b/<id>                      the principals of an owner that is a subject; attached to the lease
 * e/<name>/<candidate>        a candidacy; the order of the queue is that of the create revisions
 * g/<group>/spec              a worker group: its shards and its settings
 * g/<group>/gen               the number of its last publication
 * g/<group>/m/<member>        a member; attached to its lease
 * g/<group>/a/<member>        the shards of a member
 * g/<group>/k/<member>        what a member has acknowledged and reported
 * g/<group>/k/<member>/<inc>  the stop of a worker from before a restore; attached to a shared lease
 * g/<group>/c/<shard>         the checkpoint of a shard
 * d/<group>/<member>          the state of a member that was drained; it outlives the membership
 * q/<node>/<key>              the record of an idempotent request
 * q/<node>%40<principal>/<key>  the same for a principal of the access file
 * x/<app>/<ip:port>           a machine that runs a Sentinel client
 * s/<app>/<kind>              the Sentinel rules of one kind, as a JSON list
 * p/<env>/<service>/<zone>/<id>        the definition of a persistent instance
 * p/<env>/<service>/<zone>/<id>/edits  what operators have changed of it
 * v/!keep/<prefix>            how many versions are kept of the stored keys with this prefix
 * v/<id>/<key>                a version of a stored key
 * j/<record>/…                the history of resources; see `resource-history/record-format.ts`
 * c/<prefix>                  the users' keys with this prefix refuse broken values
 * w/<machine>/<principal>     who has drained a machine, and its hold; further holds add `#<hash>`
 * m/…, u/…                    marks of users' keys, and sessions; see `sessions/records.ts`
 * ```
 *
 * @module
 */

import { escapeName, unescapeName } from './key-escapes.ts'

/** The key families in the view: the letter before the first slash. */
export const FAMILY = {
  kv: 'k',
  lease: 'l',
  owner: 'o',
  bearer: 'b',
  election: 'e',
  group: 'g',
  drain: 'd',
  request: 'q',
  sibling: 'n',
  namespace: 'i',
  resource: 'r',
  template: 't',
  type: 'y',
  host: 'h',
  agent: 'a',
  sentinel: 'x',
  sentinelRules: 's',
  definition: 'p',
  history: 'v',
  resourceHistory: 'j',
  syntax: 'c',
  machineDrain: 'w',
  /** Sorts after `kv`, so that a restore writes a key before its marks. */
  mark: 'm',
  session: 'u',
} as const

export const KV_PREFIX = `${FAMILY.kv}/`
export const SYNTAX_PREFIX = `${FAMILY.syntax}/`
export const LEASE_PREFIX = `${FAMILY.lease}/`

const META = '!meta'
const INNER = 'k/'

export function kvKey(key: string): string {
  return KV_PREFIX + key
}

/** Converts a stored key to the key that the user knows. */
export function userKey(stored: string): string {
  return stored.slice(KV_PREFIX.length)
}

export function leasePrefix(id: number): string {
  return `${LEASE_PREFIX}${id}/`
}

export function leaseMetaKey(id: number): string {
  return leasePrefix(id) + META
}

export function leaseInnerKey(id: number, key: string): string {
  return leasePrefix(id) + INNER + key
}

export function ownerKey(id: number): string {
  return `${FAMILY.owner}/${id}`
}

export function bearerKey(id: number): string {
  return `${FAMILY.bearer}/${id}`
}

/** Returns the lease id in an `ownerKey` or a `bearerKey`. */
export function parseOwnerKey(stored: string): number {
  return Number(stored.slice(FAMILY.owner.length + 1))
}

export type LeaseKey =
  | { readonly kind: 'meta'; readonly id: number }
  | { readonly kind: 'inner'; readonly id: number; readonly key: string }

/** Returns undefined for a key with another format. */
export function parseLeaseKey(stored: string): LeaseKey | undefined {
  const slash = stored.indexOf('/', LEASE_PREFIX.length)
  const id = Number(stored.slice(LEASE_PREFIX.length, slash))
  const rest = stored.slice(slash + 1)
  if (slash < 0 || !Number.isSafeInteger(id)) return undefined
  if (rest === META) return { kind: 'meta', id }
  return rest.startsWith(INNER) ? { kind: 'inner', id, key: rest.slice(INNER.length) } : undefined
}

/** The prefixes of the election names that implement users' locks and elections. */
export const QUEUE_PREFIXES = { lock: 'lock/', election: 'election/' } as const

/** The prefix of all candidacies of an election, also used as the `serial` of commits. */
export function electionPrefix(name: string): string {
  return `${FAMILY.election}/${escapeName(name)}/`
}

export function candidacyKey(name: string, candidate: string): string {
  return electionPrefix(name) + candidate
}

export function parseCandidacyKey(stored: string): { name: string; candidate: string } | undefined {
  const from = FAMILY.election.length + 1
  const slash = stored.indexOf('/', from)
  if (slash < 0) return undefined
  return { name: unescapeName(stored.slice(from, slash)), candidate: stored.slice(slash + 1) }
}

const GROUPS_PREFIX = `${FAMILY.group}/`

/** The letters of the records that a group has for each member or shard. */
export const GROUP_PART = {
  member: 'm',
  assignment: 'a',
  ack: 'k',
  checkpoint: 'c',
} as const
export type GroupPart = keyof typeof GROUP_PART

/** The names of the records of which each group has exactly one. */
export const GROUP_SPEC = 'spec'
export const GROUP_PUBLICATION = 'gen'

/** The prefix of all records of a group. */
export function groupPrefix(group: string): string {
  return `${GROUPS_PREFIX}${escapeName(group)}/`
}

export function groupSpecKey(group: string): string {
  return groupPrefix(group) + GROUP_SPEC
}

export function groupPublicationKey(group: string): string {
  return groupPrefix(group) + GROUP_PUBLICATION
}

export function groupPartKey(group: string, part: GroupPart, id: string): string {
  return `${groupPrefix(group)}${GROUP_PART[part]}/${id}`
}

export interface GroupKey {
  readonly group: string
  /** `spec`, `gen` or a letter of `GROUP_PART`. */
  readonly part: string
  /** The member or shard; empty for the other parts. */
  readonly id: string
}

export function parseGroupKey(stored: string): GroupKey {
  const groupEnd = stored.indexOf('/', GROUPS_PREFIX.length)
  const partEnd = stored.indexOf('/', groupEnd + 1)
  const group = unescapeName(stored.slice(GROUPS_PREFIX.length, groupEnd))
  if (partEnd < 0) return { group, part: stored.slice(groupEnd + 1), id: '' }
  return { group, part: stored.slice(groupEnd + 1, partEnd), id: stored.slice(partEnd + 1) }
}

/** The prefix of the drained members of a group. */
export function drainPrefix(group: string): string {
  return `${FAMILY.drain}/${escapeName(group)}/`
}

export function drainKey(group: string, member: string): string {
  return drainPrefix(group) + member
}

/** Returns undefined for a key of another form. */
export function parseDrainKey(
  stored: string,
): { readonly group: string; readonly member: string } | undefined {
  const [, group, member] = /^.\/([^/]+)\/(.+)$/s.exec(stored) ?? []
  if (group === undefined || member === undefined) return undefined
  return { group: unescapeName(group), member }
}

/** No escaped name contains `%40`, so the keys of different principals never collide. */
export function requestKey(node: string, key: string, principal?: string): string {
  const of = principal === undefined ? '' : `%40${escapeName(principal)}`
  return `${FAMILY.request}/${escapeName(node)}${of}/${key}`
}

/** A machine that runs a Sentinel client. */
export interface SentinelPlace {
  readonly app: string
  /** `IP:PORT` */
  readonly id: string
}

export function sentinelKey({ app, id }: SentinelPlace): string {
  return `${FAMILY.sentinel}/${escapeName(app)}/${id}`
}

/** Returns undefined for a key with another format. */
export function parseSentinelKey(stored: string): SentinelPlace | undefined {
  const slash = stored.indexOf('/', 2)
  if (slash < 0) return undefined
  return { app: unescapeName(stored.slice(2, slash)), id: stored.slice(slash + 1) }
}

export const SENTINEL_RULES_PREFIX = `${FAMILY.sentinelRules}/`

export function sentinelRulesKey(app: string, kind: string): string {
  return `${SENTINEL_RULES_PREFIX}${escapeName(app)}/${kind}`
}

/** Returns undefined for a key with another format. */
export function parseSentinelRulesKey(stored: string): { app: string; kind: string } | undefined {
  const { app = '', id: kind = '' } = parseSentinelKey(stored) ?? {}
  return app !== '' && stored === sentinelRulesKey(app, kind) ? { app, kind } : undefined
}

/** A persistent instance. */
export interface DefinedPlace {
  readonly env: string
  readonly service: string
  readonly zone: string
  readonly id: string
}

export function definitionKey({ env, service, zone, id }: DefinedPlace): string {
  return `${FAMILY.definition}/${escapeName(env)}/${escapeName(service)}/${escapeName(zone)}/${escapeName(id)}`
}

export function editsKey(place: DefinedPlace): string {
  return `${definitionKey(place)}/edits`
}

/** Returns undefined for a key with another format. */
export function parseDefinitionKey(
  stored: string,
): { readonly place: DefinedPlace; readonly part: 'definition' | 'edits' } | undefined {
  const [, env = '', service = '', zone = '', id = ''] = stored.split('/').map(unescapeName)
  const place = { env, service, zone, id }
  if (stored === definitionKey(place)) return { place, part: 'definition' }
  return stored === editsKey(place) ? { place, part: 'edits' } : undefined
}

const KEEP = '!keep'

/** `subject` is a stored key, with its family. */
export function versionKey(subject: string, id: string): string {
  return `${FAMILY.history}/${id}/${subject}`
}

export function retentionKey(storedPrefix: string): string {
  return versionKey(storedPrefix, KEEP)
}

/** For a retention rule, `subject` is a prefix. Returns undefined for a key of another format. */
export function parseHistoryKey(
  stored: string,
): { readonly kind: 'rule' | 'version'; readonly subject: string } | undefined {
  const slash = stored.startsWith(`${FAMILY.history}/`) ? stored.indexOf('/', 2) : -1
  if (slash < 0) return undefined
  const kind = stored.slice(2, slash) === KEEP ? 'rule' : 'version'
  return { kind, subject: stored.slice(slash + 1) }
}

/** Resources, or templates. */
export type ListFamily = typeof FAMILY.resource | typeof FAMILY.template

export function namespaceKey(id: string): string {
  return `${FAMILY.namespace}/${id}`
}

export function parseNamespaceKey(stored: string): string {
  return stored.slice(FAMILY.namespace.length + 1)
}

/** The prefix of the names of all children. */
export function siblingPrefix(parentId: string): string {
  return `${FAMILY.sibling}/${parentId}/`
}

export function siblingKey(parentId: string, name: string): string {
  return siblingPrefix(parentId) + name
}

/** The prefix of all resources or templates of a namespace. */
export function heldPrefix(family: ListFamily, nsId: string): string {
  return `${family}/${nsId}/`
}

export function listPrefix(family: ListFamily, nsId: string, type: string): string {
  return `${heldPrefix(family, nsId)}${type}/`
}

export function rowKey(family: ListFamily, nsId: string, list: RowName): string {
  return listPrefix(family, nsId, list.type) + list.key
}

/** The place of a resource; `key` as stored. */
export interface RowName {
  readonly type: string
  readonly key: string
}

const VERSION = '!v'

/** The key of a list's version. No type begins with `!`, so it never equals a resource's key. */
export function listVersionKey(family: ListFamily, nsId: string, type: string): string {
  return `${heldPrefix(family, nsId)}${VERSION}/${type}`
}

export type ListKey = RowName & { readonly kind: 'row' | 'version'; readonly nsId: string }

/** Returns undefined for a key with another format. */
export function parseListKey(stored: string): ListKey | undefined {
  const nsEnd = stored.indexOf('/', 2)
  const typeEnd = stored.indexOf('/', nsEnd + 1)
  if (nsEnd < 0 || typeEnd < 0) return undefined
  const nsId = stored.slice(2, nsEnd)
  const type = stored.slice(nsEnd + 1, typeEnd)
  const key = stored.slice(typeEnd + 1)
  if (type === VERSION) return { kind: 'version', nsId, type: key, key: '' }
  return { kind: 'row', nsId, type, key }
}

const BY_ID = '~'

/** The stored key of a resource whose type has no primary key. */
export function keyOfId(id: string): string {
  return BY_ID + id
}

/** The stored key of a resource with a primary key. It never collides with a key from `keyOfId`. */
export function keyOfPrimary(value: string): string {
  const escaped = escapeName(value)
  return escaped.startsWith(BY_ID) ? `%7E${escaped.slice(BY_ID.length)}` : escaped
}

const TYPE_LOCK = '!hold'

export function typeKey(type: string): string {
  return `${FAMILY.type}/${type}`
}

export function typeLockKey(type: string): string {
  return `${typeKey(type)}/${TYPE_LOCK}`
}

export function parseTypeKey(stored: string): { kind: 'type' | 'lock'; type: string } {
  const slash = stored.indexOf('/', 2)
  return slash < 0
    ? { kind: 'type', type: stored.slice(2) }
    : { kind: 'lock', type: stored.slice(2, slash) }
}

/** Written whenever a leaf gets a `match` rule. It cannot collide with an escaped hostname. */
export const MATCH_RULES_KEY: string = `${FAMILY.host}/%match`

export function hostKey(hostname: string): string {
  return `${FAMILY.host}/${escapeName(hostname)}`
}
