/**
 * A member of a worker group that receives shards and confirms revocations, but does no work.
 *
 * @module
 */

import {
  API_BASE,
  type AckBody,
  type AssignmentView,
  type GrantAnswer,
  type GrantBody,
  type JoinedMember,
  type MemberBody,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { Connection } from '../connections/connection.ts'
import type { Connections } from '../connections/connections.ts'

export interface GroupMemberOptions {
  readonly url: string
  readonly group: string
  readonly name: string
  readonly ttlMs: number
  /** For all requests except long polls. */
  readonly connections: Connections
  /** Called with the ids of the shards when they change. */
  readonly onShards: (shards: readonly string[]) => void
}

const WAIT = '30s'
const UNCHANGED = 304

export class GroupMember {
  readonly #options: GroupMemberOptions
  readonly #path: string
  readonly #polls: Connection
  readonly #stopping = new AbortController()
  #renewedAtMs = 0
  #renewing: Promise<void> | undefined

  constructor(options: GroupMemberOptions) {
    const { url, group, name } = options
    this.#options = options
    this.#path = `${API_BASE}/groups/${group}/members/${name}`
    this.#polls = new Connection(url)
  }

  /** Joins the group, and stays a member until it is killed. */
  async join(): Promise<void> {
    const { ttlMs } = this.#options
    const { id: lease } = await this.#ask<GrantAnswer>('POST', `${API_BASE}/leases`, {
      ttlMs,
    } satisfies GrantBody)
    this.#renewedAtMs = systemClock.monotonicMs()
    const body: MemberBody = { lease }
    const { inc } = await this.#ask<JoinedMember>('PUT', this.#path, body)
    this.#renewing = this.#renew(lease)
    void this.#follow(inc)
  }

  /** Ends all requests, like a crash. Returns when the lease ends. */
  async kill(): Promise<number> {
    this.#stopping.abort()
    this.#polls.close()
    await this.#renewing
    return this.#renewedAtMs + this.#options.ttlMs
  }

  async #renew(lease: number): Promise<void> {
    const { ttlMs, connections } = this.#options
    while (await systemClock.sleep(ttlMs / 3, this.#stopping.signal)) {
      await connections.request('POST', `${API_BASE}/leases/${lease}/keepalive`)
      this.#renewedAtMs = systemClock.monotonicMs()
    }
  }

  async #follow(inc: number): Promise<void> {
    for (let after = 0; ;) {
      const next = await this.#poll(`inc=${inc}&after=${after}&wait=${WAIT}`)
      if (this.#stopping.signal.aborted) return
      if (!next) continue
      after = next.generation
      this.#options.onShards(next.shards.map(({ id }) => id))
      if (next.revoking.length === 0) continue
      const ack: AckBody = { inc, generation: after }
      await this.#options.connections.request('POST', `${this.#path}/ack`, JSON.stringify(ack))
    }
  }

  /** Returns undefined if there is no change in time, or the member was killed. */
  async #poll(query: string): Promise<AssignmentView | undefined> {
    try {
      const { status, body } = await this.#polls.request('GET', `${this.#path}/assignment?${query}`)
      if (status === UNCHANGED) return undefined
      if (status < 300) return JSON.parse(body.toString()) as AssignmentView
      throw new Error(`A poll was answered with ${status}: ${body.toString()}`)
    } catch (error) {
      if (this.#stopping.signal.aborted) return undefined
      throw error
    }
  }

  async #ask<Answer>(method: string, path: string, body: object): Promise<Answer> {
    const answer = await this.#options.connections.request(method, path, JSON.stringify(body))
    return JSON.parse(answer.body.toString()) as Answer
  }
}
