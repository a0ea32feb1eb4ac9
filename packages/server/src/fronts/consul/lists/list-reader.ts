/**
 * Follows a list on behalf of one request. While a long list is being updated, the request keeps
 * its current edition, and is woken when the next edition is complete.
 *
 * @module
 */

import { andThen, type Clock, type Later } from '@rollcall/runtime'
import { checkComplete, type Operations } from '../../../operations/index.ts'
import { withHeader } from '../../shared/answers/shared-body.ts'
import type { BlockingResult, BlockingRead } from '../blocking.ts'
import { CONSUL_HEADERS } from '../headers.ts'
import { place, unrounded, type ListState, type ContentPosition } from './content-index.ts'
import type { Edition } from './edition.ts'
import type { ListCache, ListRequest } from './list-cache.ts'
import type { Query } from '../query.ts'

export interface ListQuery extends ListRequest {
  readonly query: Query
  readonly takesGzip: boolean
}

export interface Caches {
  readonly lists: ListCache
  readonly clock: Clock
}

interface Got {
  readonly edition: Edition
  /** The revision of the instance plane when the edition was requested. */
  readonly revision: number
  readonly gap: Operations['instances']['gapToPeers']
}

export class ListReader implements BlockingRead {
  readonly #caches: Caches
  readonly #asked: ListQuery
  #got: Got
  /** The state that the client has, once this request has seen it. */
  #known: ListState | undefined
  #wake: (() => void) | undefined
  #isUpdating = false
  #failure: { readonly error: unknown } | undefined
  #cancelRest: (() => void) | undefined
  #hasRested = false

  private constructor(caches: Caches, asked: ListQuery, got: Got) {
    this.#caches = caches
    this.#asked = asked
    this.#got = got
  }

  /** Fails as `ListCache.get` does. */
  static open(caches: Caches, asked: ListQuery): Later<ListReader> {
    return andThen(get(caches.lists, asked), (got) => new ListReader(caches, asked, got))
  }

  /**
   * Returns the result for the reader's current edition, without updating it. Throws `unavailable`.
   */
  current(): BlockingResult {
    const { operations, query, service, takesGzip } = this.#asked
    const { edition, revision, gap } = this.#got
    const { since, index } = this.#place()
    if (since === 'same') this.#known = edition.state
    // A non-blocking read of one service gets a non-empty list even from an incomplete node, since
    // the client may have nothing else to call.
    else if (query.index !== 0 || service === undefined || edition.size === 0) {
      const { instances } = operations
      checkComplete(instances)
      // The node may have become complete while it built the list.
      if (instances.revision !== revision) checkComplete({ gapToPeers: gap })
    }
    return {
      since,
      answer: () => {
        const answer = edition.body.answer(takesGzip)
        const isOwn = index !== edition.state.index
        return isOwn ? withHeader(answer, CONSUL_HEADERS.index, index) : answer
      },
    }
  }

  read(): BlockingResult {
    if (this.#failure) throw this.#failure.error
    // If the list is already new to the client, do not delay the answer for further changes.
    if (this.#place().since !== 'changed') this.#update()
    return this.current()
  }

  listen(wake: () => void): () => void {
    const { operations, service } = this.#asked
    const stop = operations.instances.names.listen(service, wake)
    this.#wake = wake
    return () => {
      this.#wake = undefined
      stop()
    }
  }

  close(): void {
    this.#cancelRest?.()
  }

  #place(): ContentPosition {
    const { state } = this.#got.edition
    const index = unrounded(this.#asked.query, this.#known ?? state)
    return place(index, state, this.#known && this.#known.digest !== state.digest)
  }

  #update(): void {
    const { lists, clock } = this.#caches
    const isCurrent = this.#got.revision === this.#asked.operations.instances.revision
    if (isCurrent || this.#isUpdating || this.#cancelRest) return
    const restMs = this.#hasRested ? 0 : lists.restMsOf(this.#asked, 'waiting')
    this.#hasRested = restMs > 0
    if (restMs > 0) {
      this.#cancelRest = clock.after(restMs, () => {
        this.#cancelRest = undefined
        this.#wake?.()
      })
      return
    }
    const got = get(lists, this.#asked)
    if (got instanceof Promise) void this.#await(got)
    else this.#got = got
  }

  async #await(got: Promise<Got>): Promise<void> {
    this.#isUpdating = true
    try {
      this.#got = await got
    } catch (error) {
      this.#failure = { error }
    }
    this.#isUpdating = false
    this.#wake?.()
  }
}

function get(lists: ListCache, asked: ListQuery): Later<Got> {
  const { revision, gapToPeers: gap } = asked.operations.instances
  return andThen(lists.get(asked), (edition) => ({ edition, revision, gap }))
}
