import { UNLIMITED_MEMORY, type Clock } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import type { CatalogTopic } from '../../fronts/native/watch/catalog-topic.ts'
import { TopicMemory } from '../../fronts/native/watch/topic-memory.ts'
import { WatchHub } from '../../fronts/native/watch/watch-hub.ts'
import { formatWatchId, parseWatchId } from '../../fronts/native/watch/watch-id.ts'
import { planOf } from '../../fronts/native/watch/watch-plan.ts'
import { WatchQueues } from '../../fronts/native/watch/watch-queues.ts'
import { WatchStream } from '../../fronts/native/watch/watch-stream.ts'
import { AnswerCache } from '../../fronts/shared/answers/answer-cache.ts'
import { ServiceBodies } from '../../fronts/shared/answers/service-bodies.ts'
import { setUpPlane } from '../index.ts'
import { SteppedConnection } from './stepped-connection.ts'

export interface SteppedWatchesOptions {
  readonly catalog: Catalog
  readonly clock: Clock
  /** The watched topics. */
  readonly topicsOf: (hub: WatchHub) => readonly CatalogTopic[]
  readonly queueMaxChanges: number
  readonly queueMaxBytes: number
}

/** Successive watches of a catalog, with a client that reads step by step. */
export class SteppedWatches {
  readonly #options: SteppedWatchesOptions
  readonly #instances = setUpPlane().plane
  readonly #hub: WatchHub

  constructor(options: SteppedWatchesOptions) {
    this.#options = options
    const instances = this.#instances
    const { clock } = options
    this.#hub = new WatchHub({
      memory: new TopicMemory(),
      instances,
      bodies: new ServiceBodies(new AnswerCache(clock)),
      clock,
      active: new Set(),
    })
  }

  /** Opens a watch after the event with this id, or from the start. */
  open(after: string | undefined): { readonly wire: SteppedConnection; readonly exit: () => void } {
    const wire = new SteppedConnection()
    const topics = this.#topics()
    const watches = (part: string) => topics.some((topic) => topic.part === part)
    const of = { services: false, kv: watches('kv'), ns: watches('ns') }
    const point = after === undefined ? {} : parseWatchId(after, of)
    const { queueMaxChanges, queueMaxBytes } = this.#options
    const stream = new WatchStream({
      raw: wire,
      topics,
      deliveredToken: (delivered) => {
        const reached = topics.map(
          ({ part }) => [part, delivered.get(part) ?? point[part]] as const,
        )
        return formatWatchId(Object.fromEntries(reached))
      },
      queueMaxChanges,
      queueMaxBytes,
      queues: new WatchQueues(UNLIMITED_MEMORY),
      trackUnread: () => () => {},
      onResync: () => {},
    })
    const exit = this.#hub.enter(stream)
    stream.subscribe()
    stream.open(planOf(this.#instances, { services: [], ofCatalog: topics, point }))
    return { wire, exit }
  }

  /** Adds other watchers of the same topics that do not read. */
  crowd(count: number): void {
    for (const topic of this.#topics()) {
      for (let at = 0; at < count; at += 1) {
        topic.subscribe({ change: () => {}, restart: () => {} })
      }
    }
  }

  #topics(): readonly CatalogTopic[] {
    return this.#options.topicsOf(this.#hub)
  }
}
