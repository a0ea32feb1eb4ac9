/**
 * Caches the lists that clients have asked for. A list is brought up to date when it is read. Its
 * rows have a separate cache entry, which is used only after a change, so the rows are evicted
 * before the answer is.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import {
  andThen,
  stepwise,
  withOwnTexts,
  type Clock,
  type Later,
  type Steps,
} from '@rollcall/runtime'
import type { AnswerCache } from '../../shared/answers/answer-cache.ts'
import type { Slot } from '../../shared/answers/shared-body.ts'
import { editionOf, SHORT_SIZE_MAX, type Edition } from './edition.ts'
import { ListForm } from './list-forms.ts'
import { named, type ListSource } from './list-members.ts'
import { ListRows, LOCAL_BYTES, type Local, type OfferedAddresses } from './list-rows.ts'

/** Updates with more instances than this run one at a time, since each needs megabytes. */
const LONG_UPDATE = 10_000
const SLOW_UPDATE_MS = 5
const REST_PER_UPDATE = 10
/**
 * After a change, each watcher gets the whole list again. So the pause before the next update grows
 * by a millisecond per this many characters.
 */
const SIZE_PER_REST_MS = 10_000
export const REST_MAX_MS = 1_000

export interface ListRequest extends ListSource {
  /** Equal for all requests that share a list. */
  readonly id: string
}

interface ListBuild {
  readonly wanted: ListRequest
  readonly offered: OfferedAddresses | undefined
  readonly slot: Slot
}

class Current {
  readonly edition: Edition
  readonly local: readonly Local[]
  /** See `stampOf`. */
  readonly stamp: string
  /** Blocking queries do not update the list before this monotonic time. */
  restsUntilMs = 0
  /** Whether `restsUntilMs` also applies to queries that are already waiting. */
  isLarge = false

  constructor(edition: Edition, local: readonly Local[], stamp: string) {
    this.edition = edition
    this.local = local
    this.stamp = stamp
  }

  get heldBytes(): number {
    return this.edition.body.heldBytes + LOCAL_BYTES * this.local.length
  }
}

export class ListCache {
  readonly #answers: AnswerCache
  readonly #clock: Clock
  #lastLongUpdate: Promise<void> = Promise.resolve()

  constructor({ answers, clock }: { readonly answers: AnswerCache; readonly clock: Clock }) {
    this.#answers = answers
    this.#clock = clock
  }

  /**
   * Returns an edition with all changes up to now. Throws, or rejects with, `forbidden`,
   * `unauthenticated`, `invalid_argument` and `limit_exceeded`.
   */
  get(wanted: ListRequest): Later<Edition> {
    return andThen(this.#current(wanted), ({ edition, local }) => {
      if (local.length === 0) return edition
      const { caller, locations } = wanted.operations
      const offered: OfferedAddresses = ({ instance, record }) =>
        locations.offered({ id: instance.id, facts: record.content }, caller.address)
      // All callers that are offered the same addresses share a list.
      return andThen(stepwise(this.#clock, digestOfOmitted(local, offered)), (omitted) => {
        if (omitted === undefined) return edition
        const own = this.#current({ ...wanted, id: wanted.id + omitted }, offered)
        return andThen(own, (current) => current.edition)
      })
    })
  }

  /**
   * Returns how long a blocking query should wait before it reads, so that watchers of a long list
   * cannot keep the node busy.
   */
  restMsOf(wanted: ListRequest, query: 'new' | 'waiting'): number {
    const last = this.#answers.last(wanted.id) as Current | undefined
    if (!last || (query === 'waiting' && !last.isLarge)) return 0
    const leftMs = Math.ceil(last.restsUntilMs - this.#clock.monotonicMs())
    return leftMs > 0 && last.stamp !== stampOf(wanted) ? leftMs : 0
  }

  #current(wanted: ListRequest, offered?: OfferedAddresses): Later<Current> {
    const current = this.#answers.get<Current>({
      id: wanted.id,
      version: () => wanted.operations.instances.revision,
      make: (slot, before) => this.#make({ wanted, offered, slot }, before),
    })
    if (!(current instanceof Promise)) return current
    return current.then((slow) => Object.assign(slow, { isLarge: true }))
  }

  *#make({ wanted, offered, slot }: ListBuild, before: Current | undefined): Steps<Current> {
    const stamp = stampOf(wanted)
    if (before?.stamp === stamp) return before
    const startMs = this.#clock.monotonicMs()
    const id = `${wanted.id} rows`
    const list = (this.#answers.last(id) as ListRows | undefined) ?? listFor(wanted)
    // Take the rows out of the cache, since a failed update leaves them unusable.
    this.#answers.keep(id, undefined)
    yield* this.#update(list, wanted, offered)
    const edition = yield* editionOf(list, slot, before?.edition)
    this.#answers.keep(id, list)
    const nowMs = this.#clock.monotonicMs()
    const restMs = restMsAfter(nowMs - startMs, edition, before?.edition)
    const current = new Current(edition, list.local, stamp)
    current.restsUntilMs = restMs > 0 ? nowMs + restMs : (before?.restsUntilMs ?? 0)
    current.isLarge = restMs === 0 && before?.isLarge === true
    return current
  }

  *#update(list: ListRows, wanted: ListRequest, offered: OfferedAddresses | undefined): Steps {
    let leave: (() => void) | undefined
    const admit = (count: number): Promise<void> | undefined => {
      if (count <= LONG_UPDATE || leave) return undefined
      const before = this.#lastLongUpdate
      this.#lastLongUpdate = new Promise((resolve) => (leave = resolve))
      return before
    }
    try {
      yield* list.update(wanted, admit, offered)
    } finally {
      leave?.()
    }
  }
}

function listFor({ selection, operations }: ListRequest): ListRows {
  // Copy the selection's strings. They are slices of the URL, which may contain a token and must
  // not be kept in memory.
  return new ListRows(new ListForm(withOwnTexts(selection), operations.instances.place.zone))
}

/**
 * Returns a stamp that changes only with the list's own services, so that a change of another
 * service causes no update.
 */
function stampOf({ operations, service }: ListRequest): string {
  const { instances } = operations
  if (service === undefined) return String(instances.revision)
  return named(operations, service)
    .map((key) => `${key.service} ${instances.revisionOf(key)}`)
    .join()
}

function restMsAfter(updateMs: number, edition: Edition, before: Edition | undefined): number {
  const ofUpdate = updateMs > SLOW_UPDATE_MS ? REST_PER_UPDATE * updateMs : 0
  const isSentAgain = edition !== before && edition.size > SHORT_SIZE_MAX
  const ofSending = isSentAgain ? edition.size / SIZE_PER_REST_MS : 0
  return Math.min(Math.max(ofUpdate, ofSending), REST_MAX_MS)
}

/**
 * Returns a digest of the instances that have addresses which the caller is not offered; undefined
 * if the caller is offered all addresses.
 */
function* digestOfOmitted(
  all: readonly Local[],
  offered: OfferedAddresses,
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
