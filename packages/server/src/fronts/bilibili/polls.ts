/**
 * Long polls for changes of several apps.
 *
 * A poll ends when one of its apps has news: a change that leaves instances, or one that leaves the
 * app empty, unless the client already knows that. The answer contains all apps that are newer than
 * the state of the client.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { Instances } from '../../operations/index.ts'
import { shuttingDown, type Waiters } from '../../http/waiters.ts'
import type { AppBodies, AppBody } from './app-bodies.ts'
import { UP } from './instances.ts'
import type { KnownEmpties } from './known-empties.ts'
import type { TrafficPlans } from './traffic-plans.ts'

/** The duration of a poll. Clients time out a little later. */
export const HOLD_MS = 30_000

export interface PollsOptions {
  readonly instances: Instances
  readonly bodies: AppBodies
  readonly plans: TrafficPlans
  readonly knownEmpties: KnownEmpties
  readonly clock: Pick<Clock, 'after'>
  readonly waiters: Waiters
}

export interface Poll {
  readonly env: string
  readonly zone: string | undefined
  /** The time that the client has for each app; 0 for none. */
  readonly since: ReadonlyMap<string, bigint>
  /** The address and the hostname of the client. */
  readonly address: string
  readonly hostname: string
  /** Calls back when the client has disconnected; returns a function that cancels the callback. */
  readonly gone: (then: () => void) => () => void
}

export interface Found {
  /** The apps that are newer than the state of the client. */
  readonly changed: readonly AppBody[]
  /** The apps without instances. */
  readonly missing: readonly string[]
}

export class Polls {
  readonly #options: PollsOptions

  constructor(options: PollsOptions) {
    this.#options = options
  }

  /** Returns an app with the instances that are up. */
  body({ env, zone }: Poll, service: string): AppBody {
    return this.#options.bodies.get({ env, zone, service, status: UP })
  }

  /**
   * Resolves with the changes, or undefined on timeout or if the client disconnects. Throws
   * `too_many_watchers`, and `shutting_down` when the node stops.
   */
  wait(request: Poll): Promise<Found | undefined> {
    const { clock, waiters } = this.#options
    const poll = this.#capped(request)
    return new Promise((resolve, reject) => {
      const ends: (() => void)[] = []
      const finish = (found?: Found) => {
        for (const end of ends.splice(0)) end()
        resolve(found)
      }
      const look = (apps: Iterable<string>) => {
        const found = this.#find(poll, apps)
        if (found) finish(found)
        return found !== undefined
      }
      this.#subscribe(poll, ends, (app) => {
        look([app])
      })
      if (look(poll.since.keys())) return
      try {
        const leave = waiters.enter(() => {
          reject(shuttingDown())
          finish()
        })
        ends.push(leave, clock.after(HOLD_MS, finish), poll.gone(finish))
      } catch (error) {
        reject(error)
        finish()
      }
    })
  }

  /** Limits times to those of this node, since a time from a node with a fast clock would hide the next change. */
  #capped(poll: Poll): Poll {
    const since = [...poll.since].map(([app, has]): [string, bigint] => {
      const { latest } = this.body(poll, app)
      return [app, has > latest ? latest : has]
    })
    return { ...poll, since: new Map(since) }
  }

  #subscribe({ env, since }: Poll, ends: (() => void)[], act: (app: string) => void): void {
    const { instances, bodies, plans } = this.#options
    for (const service of since.keys()) {
      const source = bodies.sourceOf({ env, service })
      const end = instances.subscribe(source, () => {
        act(service)
      })
      ends.push(end)
    }
    const end = plans.subscribe((key) => {
      if (key.env === env && since.has(key.service)) act(key.service)
    })
    ends.push(end)
  }

  /** Returns all newer apps if one of `apps` has news. Most wake-ups concern only one app. */
  #find(poll: Poll, apps: Iterable<string>): Found | undefined {
    let hasNews = false
    for (const app of apps) hasNews ||= this.#isNews(poll, this.body(poll, app))
    if (!hasNews) return undefined
    const bodies = [...poll.since.keys()].map((app) => this.body(poll, app))
    const changed = bodies.filter((body) => isNewer(poll, body))
    for (const body of changed) {
      if (body.isEmpty) this.#options.knownEmpties.add(stateOf(poll, body), body.latest)
    }
    const missing = bodies.filter((body) => !body.exists && !changed.includes(body))
    return { changed, missing: missing.map(({ app }) => app) }
  }

  #isNews(poll: Poll, body: AppBody): boolean {
    if (!isNewer(poll, body)) return false
    return !body.isEmpty || !this.#options.knownEmpties.has(stateOf(poll, body), body.latest)
  }
}

/** A missing app is news only to a client that has a time for it. */
function isNewer({ since }: Poll, { app, exists, latest }: AppBody): boolean {
  const has = since.get(app) ?? 0n
  return latest > has && (exists || has > 0n)
}

function stateOf({ address, hostname, env, zone, since }: Poll, { app }: AppBody) {
  return { address, hostname, env, zone, app, since: since.get(app) ?? 0n }
}
