/**
 * Joins the audit logs of all nodes. Each node searches its own files, and the node that has the
 * request merges the results by time (`docs/adr/0021-audit-log.md`).
 *
 * @module
 */

import {
  hasCode,
  invalidArgument,
  isName,
  RegistryError,
  storedName,
  unlessBug,
  type AuditLine,
  type AuditPage,
  type ClusterAuditQuery,
} from '@rollcall/protocol'
import { compareText, tryJson, within, type Clock } from '@rollcall/runtime'
import type { MemberStatus } from '../instances/index.ts'
import {
  AUDIT_DEFAULT_LIMIT,
  type Audit,
  type AuditPlace,
  type AuditSearch,
  type FoundLine,
} from '../security/index.ts'
import type { NodeShares, Topic } from './calls/node-shares.ts'

interface ClusterAuditOptions {
  /** The id of this node. */
  readonly node: string
  readonly audit: Pick<Audit, 'search'>
  readonly shares: Pick<NodeShares, 'topic'>
  readonly cluster: { members(): readonly Pick<MemberStatus, 'id' | 'state' | 'replacedBy'>[] }
  readonly clock: Pick<Clock, 'after'>
}

/** What one node has found. */
interface Share {
  readonly found: readonly FoundLine[]
  /** The position of the next matching line after `found`. */
  readonly more?: AuditPlace | undefined
}

/** How long to wait for another node. It is below the default timeout of clients. */
const ANSWER_WITHIN_MS = 7_000
/**
 * Shorter than `ANSWER_WITHIN_MS`, so that a slow disk is not reported as a node that does not
 * answer.
 */
const SEARCH_WITHIN_MS = 6_000
/** Keeps a share far below the size limit of a message, and quick to encode. */
const SHARE_MAX_LENGTH = 500_000
const THIS_NODE = /^This node/

export class ClusterAudit {
  readonly #options: ClusterAuditOptions
  readonly #topic: Topic<AuditSearch, Share>
  /**
   * A separate topic for searches with the filter `refused`. In the general topic, a node of 0.4.0
   * would ignore that filter and return all its lines.
   */
  readonly #refusals: Topic<AuditSearch, Share>

  constructor(options: ClusterAuditOptions) {
    this.#options = options
    const share = (search: AuditSearch): Promise<Share> => this.#share(search)
    this.#topic = options.shares.topic('audit', ANSWER_WITHIN_MS, share)
    this.#refusals = options.shares.topic('audit-refusals', ANSWER_WITHIN_MS, share)
  }

  /**
   * Returns one page of the merged log. Rejects with `precondition_failed` if no node writes its
   * log to a file.
   */
  async read(query: ClusterAuditQuery & Pick<AuditSearch, 'endsAtSince'>): Promise<AuditPage> {
    const { cursor, limit = AUDIT_DEFAULT_LIMIT, ...filter } = query
    const from = cursor === undefined ? undefined : placesIn(cursor)
    const search = { ...filter, escapedName: filter.name && storedName(filter.name), limit }
    const ids = [...(from?.keys() ?? this.#nodes())].sort(compareText)
    const results = await Promise.all(
      ids.map(async (id) => [id, await this.#ask(id, { ...search, from: from?.get(id) })] as const),
    )
    const shares = new Map<string, Share>()
    const failures = new Map<string, RegistryError>()
    for (const [id, result] of results) {
      if (result instanceof RegistryError) failures.set(id, result)
      else shares.set(id, result)
    }
    const own = failures.get(this.#options.node)
    if (own && results.every(([, result]) => hasCode(result, 'precondition_failed'))) throw own
    const { lines, rest } = merge(shares, limit)
    const nodes = ids.map((id) => {
      const failure = failures.get(id)?.message.replace(THIS_NODE, `The node ${id}`)
      return failure === undefined ? { id } : { id, failure }
    })
    // On the next page, a node that failed to answer continues from its previous position. If this
    // is the first page, it continues from the end of this page.
    const end: AuditPlace = [Date.parse(lines.at(-1)?.time ?? ''), 0, 0, 0]
    const behind = Array.from(failures.keys(), (id) => [id, from?.get(id) ?? end] as const)
    const next = rest.size > 0 ? cursorOf(new Map([...rest, ...behind])) : null
    return { lines, next, nodes, complete: failures.size === 0 }
  }

  /**
   * Returns the nodes to ask. It includes members that have stopped or left, so that the answer
   * names them.
   */
  #nodes(): Set<string> {
    const { node, cluster } = this.#options
    const members = cluster.members().filter(({ replacedBy }) => replacedBy === undefined)
    return new Set([node, ...members.map(({ id }) => id)])
  }

  async #ask(id: string, search: AuditSearch): Promise<Share | RegistryError> {
    const member = this.#options.cluster.members().find((one) => one.id === id)
    if (id !== this.#options.node && member && member.state !== 'alive') {
      const state = member.state === 'lost' ? 'is not reachable' : 'has stopped'
      return new RegistryError('unavailable', `The node ${id} ${state}.`)
    }
    const topic = search.refused === true ? this.#refusals : this.#topic
    return await topic.ask(id, search).catch(unlessBug)
  }

  async #share(search: AuditSearch): Promise<Share> {
    const all = await this.#searchInTime({ ...search, limit: search.limit + 1 })
    const found: FoundLine[] = []
    let length = 0
    for (const one of all) {
      if (found.length === search.limit || length > SHARE_MAX_LENGTH) break
      found.push(one)
      length += JSON.stringify(one).length
    }
    return { found, more: all[found.length]?.place }
  }

  /**
   * Searches with a timeout, because a disk that hangs must not hide the lines of the other nodes.
   */
  async #searchInTime(search: AuditSearch): Promise<FoundLine[]> {
    const { audit, clock } = this.#options
    const found = await within(audit.search(search), {
      clock,
      ms: SEARCH_WITHIN_MS,
      kind: 'background',
    })
    if (found) return found
    const message = `This node has not searched its audit log within ${SEARCH_WITHIN_MS / 1_000} s; check its disk, or try again.`
    throw new RegistryError('unavailable', message)
  }
}

/** Merges the shares, newest line first. The lines of one node keep their order. */
function merge(
  shares: ReadonlyMap<string, Share>,
  limit: number,
): { readonly lines: AuditLine[]; readonly rest: Places } {
  const heads = Array.from(shares, ([id, share]) => ({ id, ...share, at: 0 }))
  const placeOf = ({ found, more, at }: (typeof heads)[number]): AuditPlace | undefined =>
    found[at]?.place ?? more
  const timeOf = (head: (typeof heads)[number]): number => placeOf(head)?.[0] ?? -Infinity
  const lines: AuditLine[] = []
  while (heads.length > 0 && lines.length < limit) {
    const newest = heads.reduce((best, head) => (timeOf(head) > timeOf(best) ? head : best))
    // The page also ends if the next line is one that its node has not sent yet.
    const line = newest.found[newest.at]?.line
    if (!line) break
    lines.push(line)
    newest.at += 1
  }
  const rest = new Map<string, AuditPlace>()
  for (const head of heads) {
    const place = placeOf(head)
    if (place) rest.set(head.id, place)
  }
  return { lines, rest }
}

/**
 * The content of a cursor: the position at which each node continues, by node id. Nodes that have
 * no more lines are omitted. A single timestamp for all nodes would skip lines after a clock was
 * set back, and would skip the lines of a node that has missed a page.
 */
type Places = ReadonlyMap<string, AuditPlace>

function cursorOf(places: Places): string {
  return Buffer.from(JSON.stringify([...places])).toString('base64url')
}

/** Decodes a cursor. Throws `invalid_argument` if it is malformed. */
function placesIn(cursor: string): Places {
  const entries = tryJson(Buffer.from(cursor, 'base64url').toString())
  if (Array.isArray(entries) && entries.length > 0 && entries.every(isEntry))
    return new Map(entries)
  throw invalidArgument(
    'The cursor does not belong to the audit log; start again at the newest lines.',
  )
}

function isEntry(entry: unknown): entry is [string, AuditPlace] {
  const [node, place] = Array.isArray(entry) ? (entry as unknown[]) : []
  if (typeof node !== 'string' || !isName(node) || !Array.isArray(place)) return false
  const areOffsets = place.slice(2).every((one) => Number.isSafeInteger(one) && one >= 0)
  const isTime = !Number.isNaN(new Date(place[0] as number).getTime())
  return place.length === 4 && place.every(Number.isInteger) && areOffsets && isTime
}
