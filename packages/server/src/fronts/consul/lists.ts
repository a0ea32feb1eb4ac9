/**
 * The lists that clients have asked for. A list is brought up to date when it is read, and requests
 * that arrive meanwhile share that update or the next one.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { andThen, stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import { SHORT_SIZE_MAX, type Edition } from './edition.ts'
import { ListForm } from './list-forms.ts'
import { ListSources, type Wanted } from './list-sources.ts'
import { List, type Local, type Update } from './list.ts'

const CACHE_MAX_BYTES = 96 * 1_024 * 1_024
/** Updates with more instances run one after the other, since each needs megabytes. */
const LONG_UPDATE = 10_000
const SLOW_UPDATE_MS = 5
const REST_PER_UPDATE = 10
/** Each watcher gets the whole list again, so a longer list rests longer. */
const SIZE_PER_REST_MS = 10_000
export const REST_MAX_MS = 1_000

interface Kept {
  readonly list: List
  bytes: number
  /** Blocking queries do not update it before this monotonic time. */
  restsUntilMs: number
  /** Whether the rest also holds for queries that are already waiting. */
  isLarge: boolean
}

interface Asking {
  readonly id: string
  readonly wanted: Wanted
  /** The list must be at least this new. */
  readonly revision: number
  readonly offered?: Update['offered']
}

export class Lists {
  readonly #clock: Clock
  readonly #sources = new ListSources()
  readonly #lists = new LRUCache<string, Kept>({ maxSize: CACHE_MAX_BYTES })
  readonly #updating = new Map<string, Promise<List>>()
  #lastLongUpdate: Promise<void> = Promise.resolve()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Returns an edition with all changes up to now. Throws, or rejects with, `forbidden`,
   * `unauthenticated`, `invalid_argument` and `limit_exceeded`.
   */
  get(wanted: Wanted): Later<Edition> {
    const { revision } = wanted.operations.instances
    return andThen(this.#current({ id: wanted.id, wanted, revision }), ({ edition, local }) => {
      if (local.length === 0) return edition
      const { caller, locations } = wanted.operations
      const offered = ({ instance, record }: Local): readonly string[] =>
        locations.offered({ id: instance.id, facts: record.content }, caller.address)
      // All callers that are offered the same addresses share a list.
      return andThen(stepwise(this.#clock, digestOfOmitted(local, offered)), (omitted) => {
        if (omitted === undefined) return edition
        const asking = { id: wanted.id + omitted, wanted, revision, offered }
        return andThen(this.#current(asking), (own) => own.edition)
      })
    })
  }

  /**
   * Returns how long a blocking query should wait before it reads, so that watchers of a long list
   * cannot keep the node busy.
   */
  restMsOf({ id, operations }: Wanted, query: 'new' | 'waiting'): number {
    const kept = this.#lists.peek(id)
    if (!kept || kept.list.revision === operations.instances.revision) return 0
    if (query === 'waiting' && !kept.isLarge) return 0
    return Math.max(0, Math.ceil(kept.restsUntilMs - this.#clock.monotonicMs()))
  }

  #current(asking: Asking): Later<List> {
    const { id, revision } = asking
    const known = this.#lists.get(id)
    if (known && known.list.revision >= revision) return known.list
    const updating = this.#updating.get(id)
    if (updating) {
      return updating.then((list) => (list.revision >= revision ? list : this.#current(asking)))
    }
    const kept = known ?? this.#begin(asking.wanted)
    const startMs = this.#clock.monotonicMs()
    const before = known?.list.edition
    const result = stepwise(this.#clock, this.#update(kept, asking))
    const finish = (): List => {
      const restMs = restMsAfter(this.#clock.monotonicMs() - startMs, kept.list.edition, before)
      if (restMs > 0) {
        kept.restsUntilMs = this.#clock.monotonicMs() + restMs
        kept.isLarge = result instanceof Promise
      }
      return kept.list
    }
    if (!(result instanceof Promise)) return finish()
    const shared = result.then(finish).finally(() => this.#updating.delete(id))
    this.#updating.set(id, shared)
    return shared
  }

  #begin({ selection, operations }: Wanted): Kept {
    // A copy, since a slice of the URL would keep the URL in memory, and with it a token.
    const form = new ListForm(structuredClone(selection), operations.instances.place.zone)
    return { list: new List(form, this.#clock), bytes: 0, restsUntilMs: 0, isLarge: false }
  }

  *#update(kept: Kept, { id, wanted, offered }: Asking): Steps {
    const { list } = kept
    let leave: (() => void) | undefined
    const enter = (): Promise<void> => {
      const before = this.#lastLongUpdate
      this.#lastLongUpdate = new Promise((resolve) => (leave = resolve))
      return before
    }
    try {
      yield* list.update({
        revision: wanted.operations.instances.revision,
        services: this.#sources.servicesToRead(list, wanted),
        sources: this.#sources.of(wanted),
        offered,
        admit: (count) => (count > LONG_UPDATE && !leave ? enter() : undefined),
      })
    } catch (error) {
      this.#lists.delete(id)
      throw error
    } finally {
      leave?.()
    }
    // Even the longest list is kept, since building it again would cost far more.
    const bytes = Math.min(list.bytes + 4 * id.length, CACHE_MAX_BYTES / 2)
    if (bytes === kept.bytes && this.#lists.has(id)) return
    kept.bytes = bytes
    // The cache keeps the old size of a value that is set again.
    this.#lists.delete(id)
    this.#lists.set(id, kept, { size: bytes })
  }
}

function restMsAfter(updateMs: number, edition: Edition, before: Edition | undefined): number {
  const ofUpdate = updateMs > SLOW_UPDATE_MS ? REST_PER_UPDATE * updateMs : 0
  const isSentAgain = edition !== before && edition.size > SHORT_SIZE_MAX
  const ofSending = isSentAgain ? edition.size / SIZE_PER_REST_MS : 0
  return Math.min(Math.max(ofUpdate, ofSending), REST_MAX_MS)
}

/** Returns undefined if the caller is offered all addresses. */
function* digestOfOmitted(
  all: readonly Local[],
  offered: (local: Local) => readonly string[],
): Steps<string | undefined> {
  let digest: ReturnType<typeof createHash> | undefined
  for (const local of all) {
    const { service, zone, id } = local.instance
    if (offered(local) !== local.record.content.addresses) {
      digest = (digest ?? createHash('sha1')).update(`${service.name} ${zone} ${id},`)
    }
    yield 1
  }
  return digest?.digest('hex')
}
