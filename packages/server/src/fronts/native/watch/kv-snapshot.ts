import type { KvSnapshotEvent } from '@rollcall/protocol'
import { frame } from '../../../http/event-stream.ts'
import type { Catalog, KeyValue } from '../../../operations/index.ts'
import { presentEntry } from '../kv/present-entry.ts'
import { withRevision } from './frames.ts'
import { PagedSnapshot, type SnapshotStep } from './paged-snapshot.ts'
import { STEP_MAX_BYTES, STEP_MAX_ENTRIES, type PagedTopic } from './topic-source.ts'
import type { PrefixSet } from './prefix-set.ts'
import type { Turns } from './turns.ts'

export interface KvSnapshotOptions {
  readonly catalog: Catalog
  readonly prefixes: PrefixSet
  readonly turns: Turns
}

/** A snapshot of the keys of a watch: first those below its prefixes, then its single keys. */
export class KvSnapshot extends PagedSnapshot {
  readonly #catalog: Catalog
  readonly #keys: readonly string[]
  #after: string | undefined

  constructor(topic: PagedTopic, { catalog, prefixes, turns }: KvSnapshotOptions) {
    super(topic, turns, [...prefixes.prefixes, ...prefixes.keys])
    this.#catalog = catalog
    this.#keys = prefixes.keys
  }

  protected read(prefix: string): SnapshotStep {
    const revision = this.#catalog.status().viewRevision
    const found = this.#entriesOf(prefix)
    const entries = firstBytes(found.entries)
    const more = found.more || entries.length < found.entries.length
    this.#after = more ? entries.at(-1)?.key : undefined
    const page = { revision, prefix, entries: entries.map((entry) => presentEntry(entry)), more }
    return {
      frame: withRevision([frame('kv-snapshot', page satisfies KvSnapshotEvent)], revision, 0),
      more,
    }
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
