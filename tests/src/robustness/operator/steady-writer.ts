/**
 * Writes through the nodes that a mistake must not affect, and checks that each of them accepts
 * writes throughout, and that no acknowledged write is lost.
 *
 * @module
 */

import { API_BASE, type KvList } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { call } from '../../support/http.ts'
import { NodeClient } from '../traffic/node-client.ts'
import { LINEARIZABLE } from '../traffic/traffic.ts'
import type { OperatedNode } from './operated-node.ts'

const PAUSE_MS = 250
/** The share of the operator's time limit for which a node may accept no write, as in an election. */
const GAP_RATIO = 1 / 6
const MORE_WRITES = 8

interface Lane {
  readonly node: OperatedNode
  readonly keys: string[]
  acceptedAtMs: number
  lastAnswer: string
}

/** Disposing stops the writes. */
export class SteadyWriter implements AsyncDisposable {
  readonly #prefix = `steady/${Math.round(systemClock.monotonicMs())}/`
  readonly #lanes: readonly Lane[]
  readonly #gapMaxMs: number
  readonly #ending = new AbortController()
  readonly #running: Promise<unknown>
  #problem: string | undefined

  constructor(nodes: readonly OperatedNode[], boundMs: number) {
    this.#gapMaxMs = boundMs * GAP_RATIO
    const acceptedAtMs = systemClock.monotonicMs()
    this.#lanes = nodes.map((node) => ({ node, keys: [], acceptedAtMs, lastAnswer: 'none' }))
    this.#running = Promise.all(this.#lanes.map((lane) => this.#write(lane)))
  }

  /** Returns a function that says what is missing until each node has accepted further writes. */
  progress(): () => string | undefined {
    const before = this.#lanes.map(({ keys }) => keys.length)
    return () => {
      const slow = this.#lanes.find(({ keys }, at) => keys.length < (before[at] ?? 0) + MORE_WRITES)
      return slow && `${slow.node.line.id} accepts no writes: ${slow.lastAnswer}`
    }
  }

  /** Stops the writes. Throws if a node has paused for too long, or one of `readers` lacks a write. */
  async judge(readers: readonly OperatedNode[]): Promise<void> {
    await this[Symbol.asyncDispose]()
    if (this.#problem !== undefined) throw new Error(this.#problem)
    const keys = this.#lanes.flatMap((lane) => lane.keys)
    for (const { url, line } of readers) {
      await using client = new NodeClient(() => url)
      await until(`${line.id} is current`, () => client.read<KvList>(`/kv?limit=1&${LINEARIZABLE}`))
      const entries = await client.list(this.#prefix)
      const found = new Set(entries.map(({ key }) => key))
      const lost = keys.filter((key) => !found.has(key)).length
      if (lost > 0)
        throw new Error(`${line.id} lacks ${lost} of ${keys.length} acknowledged writes.`)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ending.abort()
    await this.#running
  }

  async #write(lane: Lane): Promise<void> {
    const { url, line } = lane.node
    do {
      const key = `${this.#prefix}${line.id}/${lane.keys.length}`
      const { status, text } = await call(`${url}${API_BASE}/kv/${key}`, {
        method: 'PUT',
        body: key,
      }).catch((error: unknown) => ({ status: 0, text: String(error) }))
      const nowMs = systemClock.monotonicMs()
      const gapMs = Math.round(nowMs - lane.acceptedAtMs)
      if (status === 200) {
        lane.keys.push(key)
        lane.acceptedAtMs = nowMs
      } else lane.lastAnswer = text
      if (gapMs > this.#gapMaxMs) {
        this.#problem ??= `${line.id} accepted no write for ${gapMs} ms: ${lane.lastAnswer}`
      }
    } while (await systemClock.sleep(PAUSE_MS, this.#ending.signal))
  }
}
