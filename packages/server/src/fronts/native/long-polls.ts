/**
 * Long polls for changes of a service.
 *
 * A change wakes a poll. The poll continues to wait if the filtered instances are the same as
 * before.
 *
 * @module
 */

import type { Instances, ServiceKey } from '../../operations/index.ts'
import type { InstanceFilter } from '../shared/instance-filter.ts'
import { sameInstances, type ServiceBodies, type ServiceBody } from '../shared/service-bodies.ts'
import type { PollWaits } from './poll-waits.ts'

export interface LongPollsOptions {
  readonly instances: Instances
  readonly bodies: ServiceBodies
  readonly waits: PollWaits
}

export interface Poll {
  readonly key: ServiceKey
  readonly filter: InstanceFilter
  /** The token of the state that the client has; undefined if it has none. */
  readonly after: string | undefined
  readonly waitMs: number
  /** Calls back when the client has disconnected; returns a function that cancels the callback. */
  readonly gone: (then: () => void) => () => void
}

export class LongPolls {
  readonly #options: LongPollsOptions

  constructor(options: LongPollsOptions) {
    this.#options = options
  }

  /**
   * Resolves with the service once it differs from the state of the client, or undefined on
   * timeout. Throws `invalid_argument` for an invalid token, `too_many_watchers`, and
   * `shutting_down` when the node stops.
   */
  async wait(poll: Poll): Promise<ServiceBody | undefined> {
    const { key, filter, waitMs } = poll
    const body = this.#options.bodies.get(key, filter)
    if (this.#hasNews(poll, body)) return body
    if (waitMs === 0) return undefined
    // The first change of an unknown service ends the poll, even if the filter excludes its instances.
    return this.#sleep(poll, body.known ? body : undefined)
  }

  #hasNews({ key, after }: Poll, { known }: ServiceBody): boolean {
    if (after === undefined) return known
    const resumption = this.#options.instances.resume(key, after)
    if (resumption.kind === 'changes') return resumption.changes.changed.size > 0
    // A node that does not know the service keeps the client waiting, whatever its token is.
    return known
  }

  #sleep({ key, filter, waitMs, gone }: Poll, has: ServiceBody | undefined) {
    const { instances, bodies, waits } = this.#options
    return waits.wait<ServiceBody>({
      waitMs,
      gone,
      listen: (tell) =>
        instances.subscribe(key, () => {
          const body = bodies.get(key, filter)
          if (!has || !sameInstances(has, body)) tell(body)
        }),
    })
  }
}
