/**
 * Long polls for changes of several apps.
 *
 * A poll ends when one of its apps has news. A change is news if the app still has instances, or if
 * the app is now empty and the client does not know that yet. The answer contains all apps that are
 * newer than the client's state.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'
import { allOf, andThen } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type { Instances } from '../../operations/index.ts'
import type { FastifyReply } from 'fastify'
import { waitingOf } from '../../http/waiting.ts'
import { UP } from '../shared/discovery-instances.ts'
import type { ChangeSubscription, PollWaits } from '../shared/poll-waits.ts'
import { sourceOf, type AppBodies, type AppBody } from './app-bodies.ts'
import type { TrafficPlans } from './traffic-plans.ts'

/** The duration of a poll. Clients time out a little later. */
const POLL_MS = 30_000
/**
 * The most entries in `#knownEmpties`. If an entry is evicted, its client receives the empty app
 * again.
 */
const KNOWN_EMPTIES_MAX = 100_000

export interface PollsOptions {
  readonly apps: AppBodies
  readonly plans: TrafficPlans
  readonly waits: PollWaits
}

export interface Poll {
  /** The operations of the client. */
  readonly instances: Instances
  readonly env: string
  readonly zone: string | undefined
  /** The time that the client has for each app; 0 for none. */
  readonly since: ReadonlyMap<string, bigint>
  /** The address and the hostname of the client. */
  readonly address: string
  readonly hostname: string
}

export interface PollResult {
  /** The apps that are newer than the state of the client. */
  readonly changed: readonly AppBody[]
  /** The apps without instances. */
  readonly missing: readonly string[]
}

export class LongPolls {
  readonly #options: PollsOptions
  /**
   * Records which clients know that an app is empty, and as of which time. The key is from
   * `stateOf`.
   *
   * Clients ignore an app without instances, and poll again with their previous time, which is
   * older than the app's time. An immediate answer would cause an endless loop. So each client
   * receives the same empty app only once, and then waits for the next change.
   */
  readonly #knownEmpties = new LRUCache<string, bigint>({
    // With `max`, the cache would allocate all its entries at the start of the node.
    maxSize: KNOWN_EMPTIES_MAX,
    sizeCalculation: () => 1,
  })

  constructor(options: PollsOptions) {
    this.#options = options
  }

  /** Returns an app with the instances that are up. */
  body({ instances, env, zone }: Poll, service: string): AppBody | Promise<AppBody> {
    return this.#options.apps.get(instances, { env, zone, service, status: UP })
  }

  /**
   * Resolves with the changes, or undefined on timeout or if the client disconnects. Throws
   * `too_many_watchers`, and `shutting_down` when the node stops.
   */
  async wait(reply: FastifyReply, request: Poll): Promise<PollResult | undefined> {
    const { apps, waits } = this.#options
    const reading = this.#bodies(request)
    const bodies = reading instanceof Promise ? await reading : reading
    const poll = capped(request, bodies)
    if (bodies.some((body) => this.#isNews(poll, body))) return this.#found(poll, bodies)
    const listen: ChangeSubscription<true> = (tell) => {
      const look = (app: string): void =>
        void andThen(this.body(poll, app), (body) => {
          if (this.#isNews(poll, body)) tell(true)
        })
      // An app may have changed while the others were encoded.
      for (const body of bodies === reading ? [] : bodies) {
        if (apps.isOld(poll.instances, poll.env, body)) queueMicrotask(() => look(body.app))
      }
      return this.#subscribe(poll, look)
    }
    // A poll needs memory for each app, so it counts as the number of watches needed for that many
    // services.
    const subjects = poll.since.size
    const wait = {
      waitMs: POLL_MS,
      watchers: Math.ceil(subjects / LIMITS.watchServicesMax),
      subjects,
    }
    // Only a wake-up that ends the poll reads the other apps.
    const hasNews = await waits.wait(waitingOf(reply), wait, listen)
    return hasNews && this.#found(poll, await this.#bodies(poll))
  }

  #bodies({ instances, env, zone, since }: Poll): AppBody[] | Promise<AppBody[]> {
    const queries = Array.from(since.keys(), (service) => ({ env, zone, service, status: UP }))
    return this.#options.apps.getAll(instances, queries)
  }

  #subscribe({ instances, env, since }: Poll, act: (app: string) => void): () => void {
    const ends = Array.from(since.keys(), (service) =>
      instances.subscribe(sourceOf(instances, { env, service }), () => {
        act(service)
      }),
    )
    const ofPlans = this.#options.plans.subscribe((key) => {
      if (key.env === env && since.has(key.service)) act(key.service)
    })
    return allOf(...ends, ofPlans)
  }

  #found(poll: Poll, bodies: readonly AppBody[]): PollResult {
    const changed = bodies.filter((body) => isNewer(poll, body))
    for (const body of changed) {
      if (body.isEmpty) this.#knownEmpties.set(stateOf(poll, body), body.latest)
    }
    const missing = bodies.filter((body) => !body.exists && !isNewer(poll, body))
    return { changed, missing: missing.map(({ app }) => app) }
  }

  #isNews(poll: Poll, body: AppBody): boolean {
    if (!isNewer(poll, body)) return false
    return !body.isEmpty || this.#knownEmpties.get(stateOf(poll, body)) !== body.latest
  }
}

/**
 * Caps the client's times at this node's times, since a time from a node with a fast clock would
 * hide the next change.
 */
function capped(poll: Poll, bodies: readonly AppBody[]): Poll {
  const ahead = bodies.filter(({ app, latest }) => (poll.since.get(app) ?? 0n) > latest)
  if (ahead.length === 0) return poll
  const since = new Map(poll.since)
  for (const { app, latest } of ahead) since.set(app, latest)
  return { ...poll, since }
}

/**
 * Whether an app is newer than the client's state. A missing app counts only if the client has a
 * time for it.
 */
function isNewer({ since }: Poll, { app, exists, latest }: AppBody): boolean {
  const has = since.get(app) ?? 0n
  return latest > has && (exists || has > 0n)
}

/**
 * Returns a key for a client and its state. The protocol has nothing else that identifies the
 * sender of a poll.
 */
function stateOf({ address, hostname, env, zone = '', since }: Poll, { app }: AppBody): string {
  return [address, hostname, env, zone, app, since.get(app) ?? 0n].join(' ')
}
