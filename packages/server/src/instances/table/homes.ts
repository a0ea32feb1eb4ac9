/**
 * Groups live entries by their home, which is one incarnation of one node. The loss or return of a
 * node then only affects the entries of its group.
 *
 * The plane walks a changed group in steps of `STEP_ENTRIES` entries. An entry that joins a group
 * during the walk is handled when it joins. When the next entry of a walk leaves the group, the
 * walk continues with its successor.
 *
 * @module
 */

import { getOrAdd, removeFrom } from '@rollcall/runtime'
import type { Entry, HomeGroup, HomeStanding } from './entry.ts'
import type { Origin } from '../record/stamp.ts'

export class Homes {
  readonly #groups = new Map<string, Map<number, HomeGroup>>()
  readonly #walked = new Set<HomeGroup>()
  readonly #standingOf: (origin: Origin) => HomeStanding

  constructor(standingOf: (origin: Origin) => HomeStanding) {
    this.#standingOf = standingOf
  }

  /** Moves an entry to the group of `origin`, or removes it from its group. */
  place(entry: Entry, origin: Origin | undefined): void {
    if (entry.home && origin && same(entry.home.origin, origin)) return
    if (entry.home) this.#unlink(entry, entry.home)
    if (origin) link(entry, this.#take(origin))
  }

  /** Returns the standing of a home at the last review. */
  standingOf(origin: Origin): HomeStanding {
    return this.#groups.get(origin.node)?.get(origin.inc)?.standing ?? this.#standingOf(origin)
  }

  /** Updates the standing of every group, and starts a walk where it changed. */
  review(): void {
    for (const group of this.groups()) {
      const standing = this.#standingOf(group.origin)
      if (standing === group.standing) continue
      group.standing = standing
      this.walk(group)
    }
  }

  /** Starts a walk over all entries of a group. */
  walk(group: HomeGroup): void {
    group.walker = group.head
    if (group.head) this.#walked.add(group)
  }

  /** Continues the walks with up to `limit` entries. */
  continueWalks(limit: number, visit: (entry: Entry) => void): void {
    let left = limit
    for (const group of this.#walked) {
      for (let entry = group.walker; entry; entry = group.walker) {
        if (left === 0) return
        left -= 1
        group.walker = entry.homeNext
        visit(entry)
      }
      this.#walked.delete(group)
    }
  }

  /** True when another trusted node is also the home of an instance. */
  get areShared(): boolean {
    for (const { standing } of this.groups()) if (standing === 'trusted') return true
    return false
  }

  *groups(): Iterable<HomeGroup> {
    for (const lives of this.#groups.values()) yield* lives.values()
  }

  #take(origin: Origin): HomeGroup {
    const lives = getOrAdd(this.#groups, origin.node, () => new Map<number, HomeGroup>())
    return getOrAdd(lives, origin.inc, () => {
      return { origin, standing: this.#standingOf(origin), head: null, size: 0, walker: null }
    })
  }

  #unlink(entry: Entry, group: HomeGroup): void {
    const { homeNext, homePrevious } = entry
    if (group.walker === entry) group.walker = homeNext
    if (homeNext) homeNext.homePrevious = homePrevious
    if (homePrevious) homePrevious.homeNext = homeNext
    else group.head = homeNext
    entry.homeNext = null
    entry.homePrevious = null
    entry.home = null
    group.size -= 1
    if (group.size > 0) return
    this.#walked.delete(group)
    removeFrom(this.#groups, group.origin.node, group.origin.inc)
  }
}

function link(entry: Entry, group: HomeGroup): void {
  entry.home = group
  entry.homeNext = group.head
  if (group.head) group.head.homePrevious = entry
  group.head = entry
  group.size += 1
}

function same(left: Origin, right: Origin): boolean {
  return left === right || (left.inc === right.inc && left.node === right.node)
}
