/**
 * The calls for elections. `lead` combines them.
 *
 * @module
 */

import type {
  ElectionList,
  ElectionSummary,
  ElectionView,
  Leader as SentLeader,
} from '@rollcall/protocol'
import type { ReadOptions, WriteOptions } from '../catalog/catalog-calls.ts'
import { base64Of, fromBase64, type Value } from '../catalog/values.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem } from '../http/pages.ts'
import { waitText } from '../http/paths.ts'
import {
  follow,
  type EventMessage,
  type WatchFeed,
  type WatchOptions,
} from '../http/reconnecting.ts'
import { pathTo } from '../http/routes.ts'
import type { LockListQuery } from './locks.ts'

export interface CampaignRequest {
  /** The candidate's name, which is unique in the election. 1 to 512 bytes. */
  readonly candidate: string
  /** The candidate leaves the election when this lease expires or is revoked. */
  readonly lease: number
  /** Published while the candidate leads, such as its address. Default: empty. */
  readonly value?: Value
  /** How long to wait for leadership, up to 5 min. Default: no waiting. */
  readonly waitMs?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface Leader {
  readonly candidate: string
  /** The fencing token, which is greater than those of all earlier leaders. */
  readonly token: number
  readonly value: Uint8Array
  readonly lease: number
  /** When the leader joined the election. */
  readonly since: number
}

export interface Campaign {
  /** False if the candidate waits in the queue. */
  readonly leading: boolean
  readonly token: number
  /** How many candidates are ahead. */
  readonly position: number
  readonly leader: Leader | null
}

export interface Election {
  readonly name: string
  /** Null if there is no candidate. */
  readonly leader: Leader | null
  /** All candidates in their order, the leader first. */
  readonly queue: readonly { readonly candidate: string; readonly token: number }[]
}

export type ElectionListQuery = LockListQuery

/** A candidate with its token. */
export interface CandidateToken {
  readonly candidate: string
  readonly token: number
}

/** Elections, each with one leader at a time. */
export class Elections {
  readonly #calls: Calls
  readonly #watchOptions: WatchOptions

  constructor(calls: Calls, watchOptions: WatchOptions) {
    this.#calls = calls
    this.#watchOptions = watchOptions
  }

  /**
   * Joins an election, and waits for leadership. A repeated call with the same candidate and lease
   * keeps the candidate's position and token. Throws `lease_lost`.
   */
  async campaign(name: string, request: CampaignRequest): Promise<Campaign> {
    const { candidate, lease, value, waitMs = 0, signal } = request
    const valueBase64 = value === undefined ? undefined : base64Of(value)
    const body = { candidate, lease, valueBase64 }
    const sent = { params: { name }, query: { wait: waitText(waitMs) }, body, waitMs, signal }
    const answer = await this.#calls.send('POST /elections/{name}/campaign', sent)
    const { leading, token, position, leader } = answer.body
    return { leading, token, position, leader: leaderOf(leader) }
  }

  /** Changes the value of the leader. Throws `not_holder` if the candidate does not lead. */
  async proclaim(
    name: string,
    { candidate, token, value }: CandidateToken & { readonly value: Value },
    options: WriteOptions = {},
  ): Promise<void> {
    const body = { candidate, token, valueBase64: base64Of(value) }
    await this.#calls.write('POST /elections/{name}/proclaim', { params: { name }, body }, options)
  }

  /** Gives up leadership, or leaves the queue. Throws `not_holder`. */
  async resign(
    name: string,
    { candidate, token }: CandidateToken,
    options: WriteOptions = {},
  ): Promise<void> {
    const body = { candidate, token }
    await this.#calls.write('POST /elections/{name}/resign', { params: { name }, body }, options)
  }

  /** Reads an election. */
  async get(name: string, options: ReadOptions = {}): Promise<Election> {
    const answer = await this.#calls.read('GET /elections/{name}', { params: { name } }, options)
    return electionOf(answer.body)
  }

  /**
   * Yields the election immediately, and again whenever the leader or the leader's value changes,
   * until `signal` aborts or the client is closed. Resumes after a lost connection. Changes further
   * back in the queue are not reported.
   */
  watch(
    name: string,
    { signal }: { readonly signal: AbortSignal },
  ): AsyncGenerator<Election, void, undefined> {
    return follow(this.#watchOptions, new LeaderFeed(name), signal)
  }

  /** Reads one page of the elections that have a leader, sorted by name. */
  async list(query: ElectionListQuery = {}): Promise<ElectionList> {
    const { prefix, limit, cursor } = query
    const request = { query: { prefix, limit, cursor } }
    return (await this.#calls.read('GET /elections', request, query)).body
  }

  /** Iterates over all elections that have a leader, and fetches pages on demand. */
  every(
    query: Omit<ElectionListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<ElectionSummary, void, undefined> {
    return everyItem('elections', (page) => this.list({ ...query, ...page }))
  }
}

/**
 * The feed of an election watch. Skips outdated states, which a lagging node may send after a
 * reconnect.
 */
class LeaderFeed implements WatchFeed<Election> {
  readonly kinds: ReadonlySet<string> = new Set(['leader'])
  readonly #name: string
  #newest = { token: 0, revision: 0 }
  lastEventId: string | undefined

  constructor(name: string) {
    this.#name = name
  }

  path(): string {
    return pathTo('GET /elections/{name}', { params: { name: this.#name } })
  }

  connected(): void {}

  restart(): void {
    this.lastEventId = undefined
  }

  take({ id, data }: EventMessage): Election | undefined {
    const election = data as ElectionView
    const { leader, revision } = election
    if (leader) {
      // Each new leader has a greater token than the previous leader.
      const { token } = leader
      const { token: newest } = this.#newest
      if (token < newest || (token === newest && revision < this.#newest.revision)) return undefined
      this.#newest = { token, revision }
    }
    this.lastEventId = id
    return electionOf(election)
  }
}

function electionOf({ name, leader, queue }: ElectionView): Election {
  return { name, leader: leaderOf(leader), queue }
}

function leaderOf(leader: SentLeader | null): Leader | null {
  if (!leader) return null
  const { valueBase64, ...rest } = leader
  return { ...rest, value: fromBase64(valueBase64) }
}
