/**
 * One stream of the overview. It sends a page at a time, as fast as its client reads.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import type { CatalogEvent, CatalogPart, KeyChange } from '@rollcall/protocol'
import { inLine, Slices, type Clock } from '@rollcall/runtime'
import { serviceKeyText, type ServiceKey } from '../../../operations/index.ts'
import { frame, frameOf, PING_MS } from '../../../http/event-stream.ts'
import type { Rolls } from './rolls.ts'

const KEYS_MAX = 100

/**
 * What has changed since the last events. It names services instead of copying them, so a slow viewer
 * receives only their latest state.
 */
export class News {
  /** The changed services, keyed by `serviceKeyText`, oldest first. */
  readonly services = new Map<string, ServiceKey>()
  readonly parts = new Set<CatalogPart>()
  #keys: KeyChange[] = []
  #omitted = 0

  /** Records a key change. Calls `change` only if the list has room for it. */
  addKey(change: () => KeyChange): void {
    if (this.#keys.length < KEYS_MAX) this.#keys.push(change())
    else this.#omitted += 1
  }

  add(other: News): void {
    for (const [text, key] of other.services) this.services.set(text, key)
    for (const part of other.parts) this.parts.add(part)
    for (const change of other.#keys) this.addKey(() => change)
    this.#omitted += other.#omitted
  }

  takeCatalog(): CatalogEvent | undefined {
    if (this.parts.size === 0) return undefined
    const event = { parts: [...this.parts], keys: this.#keys, omitted: this.#omitted }
    this.parts.clear()
    this.#keys = []
    this.#omitted = 0
    return event
  }
}

/**
 * A page ends at this length or when its time slice is over, so that other requests are served
 * between pages.
 */
const PAGE_LENGTH = 128 * 1_024
/** The number of steps that one service counts as in a time slice. */
const SERVICE_STEPS = 32

export interface ViewerOptions {
  readonly raw: ServerResponse
  /** The initial list, with undefined for each service that the viewer may not read. */
  readonly services: Iterable<ServiceKey | undefined>
  readonly rolls: Rolls
  /** Returns the node's status as JSON. */
  readonly status: () => string
  readonly clock: Clock
}

export class Viewer {
  readonly news = new News()
  readonly #options: ViewerOptions
  /** The rest of the initial list; undefined once its last page has been sent. */
  #initial: Iterator<ServiceKey | undefined> | undefined
  #isQueued = false
  #status = ''
  #sentAtMs = 0

  constructor(options: ViewerOptions) {
    this.#options = options
    this.#initial = options.services[Symbol.iterator]()
    options.raw.on('drain', () => this.#sendSoon())
  }

  /** Sends the next events, unless the viewer is already waiting for its turn or for its client. */
  send(): void {
    const { raw, status, clock } = this.#options
    if (this.#isQueued || raw.writableNeedDrain || raw.writableEnded || raw.destroyed) return
    const frames: Buffer[] = []
    if (status() !== this.#status) frames.push(frameOf('status', (this.#status = status())))
    const catalog = this.news.takeCatalog()
    if (catalog) frames.push(frame('catalog', catalog))
    const page = this.#hasServices ? this.#page() : undefined
    if (page) frames.push(page)
    if (frames.length === 0 && clock.monotonicMs() - this.#sentAtMs >= PING_MS) {
      frames.push(frame('ping', { t: clock.wallMs() }))
    }
    if (frames.length > 0) {
      this.#sentAtMs = clock.monotonicMs()
      raw.write(Buffer.concat(frames))
    }
    if (this.#hasServices && !raw.writableNeedDrain) this.#sendSoon()
  }

  get #hasServices(): boolean {
    return this.#initial !== undefined || this.news.services.size > 0
  }

  /**
   * Schedules the next page. Only one page is sent in each turn of the event loop, however many
   * viewers there are and however often this method is called.
   */
  #sendSoon(): void {
    if (this.#isQueued) return
    this.#isQueued = true
    inLine(this.#options.clock, () => {
      this.#isQueued = false
      this.send()
    })
  }

  /** Returns undefined if the time slice has passed only services that the viewer may not read. */
  #page(): Buffer | undefined {
    const slices = new Slices(this.#options.clock)
    let page = ''
    for (const key of this.#takeServices()) {
      if (key) page += (page && ',') + this.#options.rolls.get(key)
      if (page.length >= PAGE_LENGTH || slices.isOver(key ? SERVICE_STEPS : 1)) break
    }
    const more = this.#initial !== undefined
    if (more && page === '') return undefined
    return frameOf('services', `{"services":[${page}],"more":${more}}`)
  }

  /** Yields the rest of the initial list, and then the changed services. */
  *#takeServices(): Iterable<ServiceKey | undefined> {
    const { services } = this.news
    while (this.#initial) {
      const next = this.#initial.next()
      if (next.done === true) this.#initial = undefined
      else {
        if (next.value) services.delete(serviceKeyText(next.value))
        yield next.value
      }
    }
    for (const [text, key] of services) {
      services.delete(text)
      yield key
    }
  }
}
