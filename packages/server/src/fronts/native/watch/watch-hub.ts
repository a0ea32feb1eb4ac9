/**
 * Holds the topics and streams of all watchers that have equal rights, and pings the streams.
 *
 * @module
 */

import type { WatchPart } from '@rollcall/protocol'
import { getOrAdd, type Clock } from '@rollcall/runtime'
import {
  serviceKeyText,
  type Catalog,
  type Instances,
  type ServiceKey,
} from '../../../operations/index.ts'
import { frame, keepPinging } from '../../../http/event-stream.ts'
import type { InstanceFilter } from '../../shared/requests/instance-filter.ts'
import type { ServiceBodies } from '../../shared/answers/service-bodies.ts'
import { CatalogTopic } from './catalog-topic.ts'
import { kvSource } from './kv-source.ts'
import { nsSource } from './ns-source.ts'
import type { PathSet } from './path-set.ts'
import type { PrefixSet } from './prefix-set.ts'
import { ServiceTopic } from './service-topic.ts'
import { TOPIC_BYTES, type TopicMemory } from './topic-memory.ts'
import { Turns } from './turns.ts'
import type { WatchStream } from './watch-stream.ts'
import type { TopicSource } from './topic.ts'

export interface WatchHubOptions {
  readonly instances: Instances
  readonly bodies: ServiceBodies
  readonly clock: Clock
  /** The set of hubs that have streams. This hub adds and removes itself. */
  readonly active: Set<WatchHub>
  readonly memory: TopicMemory
}

export class WatchHub {
  readonly #options: WatchHubOptions
  readonly #services = new Map<string, ServiceTopic>()
  readonly #ofCatalog = new Map<string, CatalogTopic>()
  readonly #turns: Turns
  readonly #streams = new Set<WatchStream>()
  readonly #setBytes: (bytes: number) => void
  #cancelPing: (() => void) | undefined

  constructor(options: WatchHubOptions) {
    this.#options = options
    this.#turns = new Turns(options.clock)
    this.#setBytes = options.memory.counter()
  }

  get count(): number {
    return this.#streams.size
  }

  /** Returns the number of streams that watch a part of the node. */
  countOf(part: WatchPart): number {
    let count = 0
    for (const stream of this.#streams) if (stream.isOf(part)) count += 1
    return count
  }

  /** Returns the topics of services, shared by all watchers with the same filter. */
  topics(keys: readonly ServiceKey[], filter: InstanceFilter): ServiceTopic[] {
    const { instances, bodies, clock, memory } = this.#options
    const shared = { instances, bodies, clock, memory, turns: this.#turns }
    // Without a stream no ping runs, so the topics of refused watchers must be removed here.
    if (this.#streams.size === 0) this.#forgetUnwatched()
    return keys.map((key) => {
      const text = `${serviceKeyText(key)} ${filter.key}`
      const create = () => new ServiceTopic({ ...shared, key, filter })
      return getOrAdd(this.#services, text, create)
    })
  }

  /** Returns the topic of keys, shared by all watchers of the same prefixes. */
  kvTopic(catalog: Catalog, prefixes: PrefixSet): CatalogTopic {
    return this.#topicOf(`kv ${prefixes.text}`, () => kvSource(catalog, prefixes))
  }

  /** Returns the topic of namespaces, shared by all watchers of the same paths. */
  nsTopic(catalog: Catalog, paths: PathSet): CatalogTopic {
    return this.#topicOf(`ns ${paths.text}`, () => nsSource(catalog, paths))
  }

  #topicOf(text: string, source: () => TopicSource): CatalogTopic {
    const shared = { clock: this.#options.clock, turns: this.#turns }
    return getOrAdd(this.#ofCatalog, text, () => new CatalogTopic({ source: source(), ...shared }))
  }

  /** Adds a stream. The returned function stops and removes it. */
  enter(stream: WatchStream): () => void {
    this.#streams.add(stream)
    this.#options.active.add(this)
    this.#countTopics()
    this.#cancelPing ??= keepPinging(this.#options.clock, () => this.#ping())
    return () => {
      stream.stop()
      this.#streams.delete(stream)
      if (this.#streams.size > 0) return
      this.#options.active.delete(this)
      this.#services.clear()
      this.#ofCatalog.clear()
      this.#countTopics()
      this.#cancelPing?.()
      this.#cancelPing = undefined
    }
  }

  #ping(): void {
    const bytes = frame('ping', { t: this.#options.clock.wallMs() })
    for (const stream of this.#streams) stream.ping(bytes)
    this.#forgetUnwatched()
  }

  /**
   * Removes the topics without watchers. This runs with the pings instead of at once, since
   * watchers often reconnect.
   */
  #forgetUnwatched(): void {
    for (const topics of [this.#services, this.#ofCatalog]) {
      for (const [text, topic] of topics) if (!topic.isWatched) topics.delete(text)
    }
    this.#countTopics()
  }

  #countTopics(): void {
    this.#setBytes((this.#services.size + this.#ofCatalog.size) * TOPIC_BYTES.own)
  }
}
