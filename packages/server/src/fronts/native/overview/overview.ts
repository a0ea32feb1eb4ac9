/**
 * Follows the changes in both planes for a group of viewers with equal rights. An overview exists
 * only while it has viewers, so a node without viewers does no work for it.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import type { Area, NodeStatus } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import {
  serviceKeyText,
  toReadSome,
  type KvChanges,
  type Operations,
  type ServiceKey,
} from '../../../operations/index.ts'
import { News, Viewer } from './viewer.ts'
import { Rolls } from './rolls.ts'

export interface OverviewOptions {
  /** The operations of any one viewer, since all viewers have the same rights. */
  readonly operations: Operations
  readonly clock: Clock
}

/**
 * Changes of the cluster and the passing of time raise no events, so they are polled at this
 * interval.
 */
const LOOK_EVERY_MS = 1_000
/** Each survey of overdue heartbeats visits all instances, and asks the other nodes. */
const SURVEY_EVERY_MS = 3_000
/** The first change is sent at once. Further changes within this time are sent together. */
const PAUSE_MS = 40
/**
 * The pause also lasts at least this multiple of the last delivery's duration, which limits the
 * overview's share of the event loop.
 */
const REST_FACTOR = 9
const PREVIEW_BYTES = 200

export class Overview {
  readonly viewers = new Set<Viewer>()
  readonly #options: OverviewOptions
  readonly #rolls: Rolls
  readonly #subscriptions: readonly (() => void)[]
  #news = new News()
  #status = ''
  #restsUntilMs = 0
  #isDue = false
  #cancel = (): void => {}
  readonly #closing = new AbortController()

  constructor(options: OverviewOptions) {
    const { instances, catalog } = options.operations
    this.#options = options
    this.#rolls = new Rolls(instances)
    this.#subscriptions = [
      ...this.#ifReadable('services', () => [
        instances.subscribeAll((key) => this.#serviceChanged(key)),
      ]),
      ...this.#ifReadable('keys', () => [
        catalog.kv.subscribe('', (changes) => this.#keysChanged(changes)),
      ]),
      catalog.subscribe((part) => {
        this.#news.parts.add(part)
        this.#deliverSoon()
      }),
    ]
    this.#deliver()
    if (options.operations.caller.rights.allows(toReadSome('services'))) void this.#followOverdue()
  }

  add(raw: ServerResponse): Viewer {
    const { operations, clock } = this.#options
    const viewer = new Viewer({
      raw,
      services: this.#ifReadable('services', () => operations.instances.serviceKeys().withGaps),
      rolls: this.#rolls,
      status: () => this.#status,
      clock,
    })
    this.viewers.add(viewer)
    viewer.send()
    return viewer
  }

  close(): void {
    this.#closing.abort()
    this.#cancel()
    for (const unsubscribe of this.#subscriptions) unsubscribe()
  }

  /** Returns the result of `read`, or nothing if the viewers have no right to read in the area. */
  #ifReadable<T>(area: Area, read: () => Iterable<T>): Iterable<T> {
    return this.#options.operations.caller.rights.allows(toReadSome(area)) ? read() : []
  }

  async #followOverdue(): Promise<void> {
    const { operations, clock } = this.#options
    const { signal } = this.#closing
    do {
      const services = await operations.overdue.all()
      if (signal.aborted) return
      for (const key of this.#rolls.setOverdue(services)) this.#serviceChanged(key)
    } while (await clock.sleep(SURVEY_EVERY_MS, signal))
  }

  #serviceChanged(key: ServiceKey): void {
    this.#news.services.set(serviceKeyText(key), key)
    this.#deliverSoon()
  }

  #keysChanged({ revision, puts, deletes }: KvChanges): void {
    const at = this.#options.clock.wallMs()
    for (const { key, value } of puts) {
      this.#news.addKey(() => ({
        key,
        revision,
        at,
        preview: Buffer.from(value.subarray(0, PREVIEW_BYTES)).toString(),
      }))
    }
    for (const key of deletes) this.#news.addKey(() => ({ key, revision, at, preview: null }))
  }

  #deliverSoon(): void {
    if (this.#isDue) return
    this.#isDue = true
    this.#deliverIn(this.#restsUntilMs - this.#options.clock.monotonicMs())
  }

  #deliverIn(ms: number): void {
    this.#cancel()
    this.#cancel = this.#options.clock.after(ms, () => this.#deliver())
  }

  #deliver(): void {
    const { clock } = this.#options
    const sinceMs = clock.monotonicMs()
    for (const key of this.#rolls.expired(clock.wallMs())) this.#serviceChanged(key)
    const news = this.#news
    this.#news = new News()
    this.#isDue = false
    this.#deliverIn(LOOK_EVERY_MS)
    this.#status = JSON.stringify(statusOf(this.#options.operations))
    for (const text of news.services.keys()) this.#rolls.forget(text)
    for (const viewer of this.viewers) {
      viewer.news.add(news)
      viewer.send()
    }
    const nowMs = clock.monotonicMs()
    this.#restsUntilMs =
      nowMs + Math.min(Math.max(PAUSE_MS, REST_FACTOR * (nowMs - sinceMs)), LOOK_EVERY_MS)
  }
}

function statusOf({ instances, health, catalog }: Operations): NodeStatus {
  const { node, env, zone } = instances.place
  const { members, alive, isIsolated: isolated, unreachableZones } = health()
  const { state, keys, leases, sessions } = catalog.status()
  return {
    node,
    env,
    zone,
    members,
    alive,
    isolated,
    unreachableZones,
    catalog: state,
    keys,
    leases,
    sessions,
  }
}
