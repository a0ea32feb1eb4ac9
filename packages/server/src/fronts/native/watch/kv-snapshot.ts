/**
 * A snapshot of the keys of a watch, page by page. A page is read when the client has accepted the
 * previous one, so a snapshot of a million keys is never whole in memory.
 *
 * @module
 */

import type { Catalog, KeyValue } from '../../../operations/index.ts'
import { presentEntry } from '../kv/present-entry.ts'
import { STEP_MAX_BYTES, STEP_MAX_ENTRIES, type PagedTopic } from './topic-source.ts'
import { pageFrame } from './kv-frames.ts'
import type { PrefixSet } from './prefix-set.ts'
import type { Opening, TopicFrame } from './topic.ts'
import type { Turns } from './turns.ts'

export interface KvSnapshotOptions {
  readonly catalog: Catalog
  readonly prefixes: PrefixSet
  readonly turns: Turns
}

/**
 * A page has the state at the time of its read. Later changes are sent between the pages, so a
 * client that applies all events in order ends with the current state.
 */
export class KvSnapshot implements Opening {
  readonly isLong = true
  readonly topic: PagedTopic
  readonly #catalog: Catalog
  /** The prefixes, and then the single keys. */
  readonly #prefixes: readonly string[]
  readonly #keys: readonly string[]
  readonly #turns: Turns
  #at = 0
  #after: string | undefined
  #isBegun = false

  constructor(topic: PagedTopic, { catalog, prefixes, turns }: KvSnapshotOptions) {
    this.topic = topic
    this.#catalog = catalog
    this.#prefixes = [...prefixes.prefixes, ...prefixes.keys]
    this.#keys = prefixes.keys
    this.#turns = turns
  }

  mayGoOn(then: () => void): boolean {
    return this.#turns.mayGoOn(then)
  }

  get needsChanges(): boolean {
    return this.#isBegun
  }

  next(): TopicFrame | undefined {
    const prefix = this.#prefixes[this.#at]
    if (prefix === undefined) return undefined
    // Send collected changes first, since the page already contains them.
    this.topic.flush()
    const isWhole = this.#prefixes.length === 1 && !this.#isBegun
    this.#isBegun = true
    if (isWhole && this.topic.page) {
      this.#at += 1
      return this.topic.page
    }
    return this.#read(prefix, isWhole)
  }

  #read(prefix: string, isWhole: boolean): TopicFrame {
    const revision = this.#catalog.status().viewRevision
    const found = this.#entriesOf(prefix)
    const entries = firstBytes(found.entries)
    const more = found.more || entries.length < found.entries.length
    if (more) this.#after = entries.at(-1)?.key
    else {
      this.#at += 1
      this.#after = undefined
    }
    const isLast = this.#at === this.#prefixes.length
    const page = { revision, prefix, entries: entries.map((entry) => presentEntry(entry)), more }
    const encoded = pageFrame(page, isLast)
    if (isWhole && isLast) this.topic.keepPage(encoded)
    return encoded
  }

  #entriesOf(prefix: string): { readonly entries: readonly KeyValue[]; readonly more: boolean } {
    const { kv } = this.#catalog
    if (!this.#keys.includes(prefix)) {
      return kv.list({ prefix, after: this.#after, limit: STEP_MAX_ENTRIES })
    }
    // A key sorts first among those that start with it. Only a list has its flags and its session.
    const { entries } = kv.list({ prefix, limit: 1 })
    return { entries: entries.filter(({ key }) => key === prefix), more: false }
  }
}

function firstBytes(entries: readonly KeyValue[]): readonly KeyValue[] {
  let bytes = 0
  const end = entries.findIndex(({ key, value }) => {
    bytes += key.length + value.length
    return bytes > STEP_MAX_BYTES
  })
  return end < 0 ? entries : entries.slice(0, end + 1)
}
