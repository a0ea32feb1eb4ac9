/**
 * Watchers of all keys, which resume after a kill of the node or a lost connection.
 *
 * @module
 */

import { API_BASE, type KvEvent, type KvList, type KvSnapshotEvent } from '@rollcall/protocol'
import { LinkedSignal, systemClock } from '@rollcall/runtime'
import { eventsIn, type EventSourceMessage } from '@rollcall/runtime/testing'
import { PREFIX, type Part, type Soaked } from './part.ts'
import { SeenKeys } from './seen-keys.ts'

const WATCHERS = 3
const BACK_AFTER_MS = 100
const CUT_EVERY_MAX_MS = 6_000
const AGREED_WITHIN_MS = 15_000
const LOOK_EVERY_MS = 50
const REPORTED_MAX = 3
/** These keys end with their leases. */
const ON_LEASES = `${PREFIX}lease/`
const never = new AbortController().signal

export class Watchers implements Part {
  readonly #soaked: Soaked
  readonly #watchers: readonly Watcher[]

  constructor(soaked: Soaked) {
    this.#soaked = soaked
    this.#watchers = Array.from({ length: WATCHERS }, (_, at) => new Watcher(soaked, at))
  }

  /** Watches until `signal` aborts, and reconnects after each kill of the node. */
  async watch(signal: AbortSignal): Promise<void> {
    await Promise.all(this.#watchers.map((watcher) => watcher.run(signal)))
  }

  /** Closes a connection at random intervals. */
  async load(signal: AbortSignal): Promise<void> {
    const { random, tally } = this.#soaked
    while (await systemClock.sleep(random() * CUT_EVERY_MAX_MS, signal)) {
      this.#watchers[Math.floor(random() * WATCHERS)]?.cut()
      tally.count('watches cut')
    }
  }

  async check(): Promise<void> {
    const { tally, acknowledged } = this.#soaked
    for (const watcher of this.#watchers) {
      const difference = await this.#untilAgreed(watcher.seen)
      if (difference !== undefined) tally.problem(`${watcher.name} ${difference}`)
      const missing = watcher.seen.missing(acknowledged)
      for (const revision of missing.slice(0, REPORTED_MAX)) {
        const of = `${missing.length} of ${acknowledged.size}`
        tally.problem(`${watcher.name} did not receive revision ${revision} (${of})`)
      }
      watcher.seen.forget()
    }
    tally.count('checked revisions of watchers', acknowledged.size * WATCHERS)
    acknowledged.clear()
  }

  /** Waits until the state of a watcher equals the content of the node. Returns the remaining difference. */
  async #untilAgreed(seen: SeenKeys): Promise<string | undefined> {
    const deadlineMs = systemClock.monotonicMs() + AGREED_WITHIN_MS
    for (;;) {
      const difference = differenceOf(await this.#list(), seen)
      if (difference === undefined || systemClock.monotonicMs() > deadlineMs) return difference
      await systemClock.sleep(LOOK_EVERY_MS, never)
    }
  }

  async #list(): Promise<ReadonlyMap<string, number>> {
    const keys = new Map<string, number>()
    let cursor = ''
    do {
      const query = `prefix=${encodeURIComponent(PREFIX)}&keysOnly=1&limit=1000${cursor}`
      const answer = await fetch(`${this.#soaked.url}${API_BASE}/kv?${query}`)
      if (!answer.ok) throw new Error(`GET /kv?${query}: ${answer.status} ${await answer.text()}`)
      const { entries, next } = (await answer.json()) as KvList
      for (const { key, modRevision } of entries) keys.set(key, modRevision)
      cursor = next === null ? '' : `&cursor=${encodeURIComponent(next)}`
    } while (cursor !== '')
    return keys
  }
}

class Watcher {
  readonly name: string
  readonly seen: SeenKeys
  readonly #soaked: Soaked
  #lastId: string | undefined
  #line = new AbortController()

  constructor(soaked: Soaked, at: number) {
    const { tally } = soaked
    this.name = `watcher ${at}`
    this.#soaked = soaked
    this.seen = new SeenKeys((text) => {
      tally.problem(`${this.name} got ${text}`)
    })
  }

  async run(signal: AbortSignal): Promise<void> {
    do {
      this.#line = new AbortController()
      using line = new LinkedSignal(signal, this.#line.signal)
      if (this.#lastId === undefined) this.seen.startOver()
      const path = `${API_BASE}/watch?kv=${encodeURIComponent(PREFIX)}`
      try {
        for await (const event of readEvents(this.#soaked.url + path, this.#lastId, line.signal)) {
          this.#take(event)
        }
      } catch {
        // The node was killed, or the connection was closed.
      }
    } while (await systemClock.sleep(BACK_AFTER_MS, signal))
  }

  cut(): void {
    this.#line.abort()
  }

  #take({ event, data, id }: EventSourceMessage): void {
    const { tally } = this.#soaked
    if (id !== undefined) this.#lastId = id
    if (event === 'kv') {
      tally.count('events of watchers')
      this.seen.change(JSON.parse(data) as KvEvent)
    } else if (event === 'kv-snapshot') this.seen.snapshot(JSON.parse(data) as KvSnapshotEvent)
    else if (event === 'resync') {
      tally.count(`resyncs of watchers: ${data}`)
      this.#lastId = undefined
      this.seen.startOver()
    } else if (event !== 'ping' && event !== 'bye') tally.problem(`an event ${event}: ${data}`)
  }
}

/** Describes the first difference between a watcher and the node; undefined if there is none. */
function differenceOf(listed: ReadonlyMap<string, number>, { keys }: SeenKeys): string | undefined {
  for (const [key, revision] of listed) {
    if (key.startsWith(ON_LEASES)) continue
    if (keys.get(key) !== revision) return `has ${key} at ${keys.get(key)} instead of ${revision}`
  }
  for (const key of keys.keys()) {
    if (!key.startsWith(ON_LEASES) && !listed.has(key)) return `has ${key}, which does not exist`
  }
  return undefined
}

/** Yields events until the stream ends or `signal` aborts. Rejects if the connection is lost or the answer is no stream. */
async function* readEvents(
  url: string,
  lastId: string | undefined,
  signal: AbortSignal,
): AsyncIterable<EventSourceMessage> {
  const from = lastId === undefined ? {} : { 'last-event-id': lastId }
  const answer = await fetch(url, { headers: { accept: 'text/event-stream', ...from }, signal })
  if (!answer.ok || !answer.body) throw new Error(`GET ${url}: ${answer.status}`)
  yield* eventsIn(answer.body)
}
