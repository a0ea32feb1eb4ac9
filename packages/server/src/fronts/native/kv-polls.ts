/**
 * Long polls for changes of keys.
 *
 * @module
 */

import type { Kv, KvChanges } from '../../operations/index.ts'
import type { PollWait, PollWaits } from './poll-waits.ts'

export interface KvPoll extends Pick<PollWait<true>, 'waitMs' | 'gone'> {
  readonly prefix: string
  /** Limits the poll to this key instead of all keys with the prefix. */
  readonly key?: string | undefined
  /** The revision that the client has; undefined if it has none. */
  readonly after: number | undefined
}

export class KvPolls {
  readonly #kv: Kv
  readonly #waits: PollWaits

  constructor(kv: Kv, waits: PollWaits) {
    this.#kv = kv
    this.#waits = waits
  }

  /**
   * Resolves true once something has changed since the revision of the client, or at once if the
   * history no longer reaches back that far; false on timeout. Throws `too_many_watchers`, and
   * `shutting_down` when the node stops.
   */
  async wait(poll: KvPoll): Promise<boolean> {
    if (this.#hasNews(poll)) return true
    if (poll.waitMs === 0) return false
    // No change is missed: the check above and the subscription run in one turn of the event loop.
    const news = await this.#waits.wait<true>({
      ...poll,
      listen: (tell) => {
        const unsubscribe = this.#kv.subscribe(poll.prefix, (changes) => {
          if (concerns(changes, poll)) tell(true)
        })
        const stop = this.#kv.onRestart(() => {
          tell(true)
        })
        return () => {
          unsubscribe()
          stop()
        }
      },
    })
    return news === true
  }

  #hasNews(poll: KvPoll): boolean {
    const { prefix, key, after } = poll
    const entry = key === undefined ? undefined : this.#kv.get(key)
    if (entry) return after === undefined || entry.modRevision > after
    if (after === undefined) {
      return key === undefined && this.#kv.list({ prefix, limit: 1 }).entries.length > 0
    }
    const changes = this.#kv.changesSince(prefix, after)
    return !changes || changes.some((one) => concerns(one, poll))
  }
}

function concerns({ puts, deletes }: KvChanges, { key }: KvPoll): boolean {
  if (key === undefined) return true
  return deletes.includes(key) || puts.some((entry) => entry.key === key)
}
