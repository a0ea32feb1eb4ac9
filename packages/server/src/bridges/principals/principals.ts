/**
 * Lists the principals, with the last use of each token anywhere in the cluster. An operator may
 * remove a token that is shown as unused, so no use may be missed: the node asks all other nodes
 * for each list. Each node also sends its new uses to the others every second, so that the uses are
 * not lost with that node.
 *
 * @module
 */

import type { PrincipalList, PrincipalView, TokenView } from '@rollcall/protocol'
import { compareText, getOrAdd, type Actor, type Clock } from '@rollcall/runtime'
import type { MemberStatus } from '../../instances/index.ts'
import {
  idOfToken,
  stateOfToken,
  type AccessList,
  type Principal,
  type StaticToken,
  type TokenNote,
  type TokenUses,
} from '../../security/index.ts'
import type { NodeShares, Shares, Topic } from '../calls/node-shares.ts'

type Member = Pick<MemberStatus, 'id' | 'state' | 'replacedBy'> & { readonly isStopped?: boolean }

export interface PrincipalsOptions {
  readonly node: string
  readonly file: { readonly current: AccessList } | undefined
  readonly uses: TokenUses
  /** Whether this node's records of token use survive a restart. */
  readonly isStored: () => boolean
  readonly shares: Pick<NodeShares, 'topic'>
  readonly cluster: { members(): readonly Member[]; zones(): readonly unknown[] }
  readonly clock: Pick<Clock, 'sleep' | 'wallMs'>
}

export interface PrincipalsQuery {
  readonly limit: number
  readonly after?: string | undefined
}

interface Share {
  /** The digest of the access file of the node. */
  readonly digest: string | undefined
  readonly isStored: boolean
  readonly notes: readonly TokenNote[]
}

const ANSWER_WITHIN_MS = 2_000
/**
 * The timeout for sending new uses. It is short because a stopping node waits for a send in
 * progress.
 */
const NEWS_WITHIN_MS = 500
const NEWS_EVERY_MS = 1_000
/** The maximum number of rules and tokens in a page, and of token notes in a message. */
const ITEMS_MAX = 2_000

export class Principals implements Actor {
  readonly #options: PrincipalsOptions
  readonly #question: Topic<readonly string[], Share>
  readonly #news: Topic<readonly TokenNote[], null>
  readonly #sorted = new WeakMap<AccessList, readonly Principal[]>()

  constructor(options: PrincipalsOptions) {
    const { file, uses, isStored, shares } = options
    this.#options = options
    this.#question = shares.topic('token-uses', ANSWER_WITHIN_MS, (hashes: readonly string[]) => {
      uses.noteOpen()
      const notes = hashes.flatMap((hash) => uses.notes.get(hash) ?? [])
      return { digest: file?.current.digest, isStored: isStored(), notes }
    })
    this.#news = shares.topic('token-news', NEWS_WITHIN_MS, (notes: readonly TokenNote[]) => {
      for (const note of notes) uses.merge(note)
      return null
    })
  }

  /** Returns a page of principals. If more follow, `last` is the last name in the page. */
  async list(query: PrincipalsQuery): Promise<PrincipalList & { readonly last?: string }> {
    const { node, uses, clock } = this.#options
    const { page, hasMore } = this.#pageOf(query)
    const hashes = page.flatMap(({ tokens }) => tokens.map(({ hash }) => hash))
    const asked = await this.#question.askAll(hashes, [node, ...this.#others()])
    const shares = { ...asked, failures: new Map([...this.#absent(), ...asked.failures]) }
    const sinceMs = new Map<string, number>()
    for (const note of [...shares.answers.values()].flatMap(({ notes }) => notes)) {
      uses.merge(note)
      if (shares.failures.size > 0) continue
      sinceMs.set(note.hash, Math.max(note.sinceMs, sinceMs.get(note.hash) ?? 0))
    }
    const nowMs = clock.wallMs()
    const present = (token: StaticToken) =>
      viewOfToken(token, uses.notes.get(token.hash), { nowMs, sinceMs: sinceMs.get(token.hash) })
    const principals = page.map((principal) => viewOf(principal, principal.tokens.map(present)))
    const last = hasMore ? page.at(-1)?.name : undefined
    return { principals, nowMs, ...this.#coverage(shares), ...(last !== undefined && { last }) }
  }

  /**
   * Sends new token uses to the other nodes until `signal` aborts. A node that misses some gets
   * them the next time it asks.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { uses, clock } = this.#options
    while (await clock.sleep(NEWS_EVERY_MS, signal)) {
      const news = uses.takeNews()
      while (news.length > 0 && !signal.aborted) {
        await this.#news.askAll(news.splice(0, ITEMS_MAX), this.#others())
      }
    }
  }

  #pageOf({ limit, after = '' }: PrincipalsQuery): { page: Principal[]; hasMore: boolean } {
    const page: Principal[] = []
    let items = 0
    for (const principal of this.#byName()) {
      if (principal.name <= after) continue
      if (page.length === limit || items >= ITEMS_MAX) return { page, hasMore: true }
      page.push(principal)
      items += principal.rights.rules.length + principal.tokens.length
    }
    return { page, hasMore: false }
  }

  #byName(): readonly Principal[] {
    const list = this.#options.file?.current
    if (!list) return []
    return getOrAdd(this.#sorted, list, () =>
      [...list.principals.values()].sort((a, b) => (a.name < b.name ? -1 : 1)),
    )
  }

  #others(): string[] {
    const { node, cluster } = this.#options
    return cluster
      .members()
      .flatMap(({ id, state }) => (state === 'alive' && id !== node ? id : []))
  }

  /**
   * Yields the nodes that are down but expected to return, each with the reason why it is not
   * asked.
   */
  *#absent(): Iterable<readonly [string, string]> {
    for (const { id, state, replacedBy, isStopped } of this.#options.cluster.members()) {
      if (isStopped === true) yield [id, `The node ${id} is stopped.`]
      else if (state === 'lost' && replacedBy === undefined)
        yield [id, `The node ${id} is not reachable.`]
    }
  }

  #coverage({
    answers,
    failures,
  }: Shares<Share>): Pick<PrincipalList, 'nodes' | 'complete' | 'caveats'> {
    const { node, cluster } = this.#options
    const caveats = [...failures.values()].map((text) => `${text} Its uses may be missing.`)
    for (const [id, { digest, isStored }] of answers) {
      if (digest !== answers.get(node)?.digest)
        caveats.push(
          `The node ${id} has a different access file from ${node}; this list shows the tokens of ${node}.`,
        )
      if (!isStored)
        caveats.push(`The node ${id} cannot store the uses, and forgets them when it restarts.`)
    }
    if (cluster.zones().length > 0)
      caveats.push('Token uses on nodes in other sites are missing; ask those nodes too.')
    const nodes = [
      ...Array.from(answers.keys(), (id) => ({ id })),
      ...Array.from(failures, ([id, failure]) => ({ id, failure })),
    ].sort((a, b) => compareText(a.id, b.id))
    return { nodes, complete: caveats.length === 0, caveats: caveats.sort() }
  }
}

function viewOf(principal: Principal, tokens: TokenView[]): PrincipalView {
  const { name, rights, certificates, networks } = principal
  return {
    name,
    rules: [...rights.rules],
    tokens,
    certificates: [...certificates],
    networks: [...networks],
    claims: principal.claims.map(({ issuer, claims }) => ({
      issuer,
      ...Object.fromEntries(claims.map(([path, value]) => [path.join('.'), value])),
    })),
  }
}

function viewOfToken(
  token: StaticToken,
  note: TokenNote | undefined,
  { nowMs, sinceMs }: { readonly nowMs: number; readonly sinceMs: number | undefined },
): TokenView {
  const { name, endsAtMs } = token
  const { use, refusal } = note ?? {}
  return {
    id: idOfToken(token),
    ...(name !== undefined && { name }),
    ...(endsAtMs !== undefined && { expiresAt: endsAtMs }),
    state: stateOfToken(token, nowMs),
    ...(use ? { lastUse: use } : sinceMs !== undefined && { unusedSince: sinceMs }),
    ...(refusal && { lastRefusal: refusal }),
  }
}
