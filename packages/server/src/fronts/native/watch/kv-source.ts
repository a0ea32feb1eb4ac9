/**
 * The topic source for the keys of a watch.
 *
 * @module
 */

import {
  base64Of,
  type KvEvent,
  type KvSnapshotEvent,
  type ResyncReason,
  type WatchedPut,
} from '@rollcall/protocol'
import { allOf } from '@rollcall/runtime'
import { frame } from '../../../http/event-stream.ts'
import type { Catalog, KvChanges, KeyValue } from '../../../operations/index.ts'
import { presentEntry } from '../kv/kv-pages.ts'
import { withRevision } from './frames.ts'
import { PagedSnapshot, type SnapshotStep } from './paged-snapshot.ts'
import type { PrefixSet } from './prefix-set.ts'
import {
  STEP_MAX_BYTES,
  STEP_MAX_ENTRIES,
  type EncodableRevision,
  type PagedTopic,
  type TopicFrame,
  type TopicSource,
} from './topic.ts'
import type { Turns } from './turns.ts'

/**
 * Returns the source for a set of prefixes. Throws before a stream is opened if the caller may not
 * read any key below one of the prefixes.
 */
export function kvSource(catalog: Catalog, prefixes: PrefixSet): TopicSource {
  const { kv } = catalog
  for (const prefix of [...prefixes.prefixes, ...prefixes.keys]) kv.list({ prefix, limit: 0 })
  return {
    part: 'kv',
    subscribe: (listener) =>
      allOf(
        kv.subscribe(prefixes.common, (changes) => {
          const ours = prefixes.of(changes)
          if (ours) listener.change(revisionChangesOf(ours))
        }),
        kv.onRestart((reason) => listener.restart(reason)),
      ),
    since: (revision) =>
      prefixes.changesSince(kv, revision)?.map(revisionChangesOf) ?? whyUnknown(catalog, revision),
    snapshot: (topic, turns) => new KvSnapshot(topic, turns, { catalog, prefixes }),
  }
}

/**
 * Returns why the changes since a revision are unknown. A revision that this catalog has not
 * reached belongs to another catalog, or to a catalog that was lost.
 */
export function whyUnknown(catalog: Catalog, revision: number): ResyncReason {
  return revision > catalog.status().viewRevision ? 'other_node' : 'compacted'
}

function revisionChangesOf(changes: KvChanges): EncodableRevision {
  return { revision: changes.revision, encode: () => changesFrame(changes) }
}

/** Encodes the changes of one revision. */
function changesFrame({ revision, puts, deletes }: KvChanges): TopicFrame {
  const event: KvEvent = { revision, puts: puts.map(presentPut), deletes: [...deletes] }
  return withRevision([frame('kv', event)], revision, puts.length + deletes.length)
}

function presentPut({ key, value, modRevision, lease }: KeyValue): WatchedPut {
  return { key, valueBase64: base64Of(value), modRevision, ...(lease > 0 && { lease }) }
}

function firstBytes(entries: readonly KeyValue[]): readonly KeyValue[] {
  let bytes = 0
  const end = entries.findIndex(({ key, value }) => {
    bytes += key.length + value.length
    return bytes > STEP_MAX_BYTES
  })
  return end < 0 ? entries : entries.slice(0, end + 1)
}

/** A snapshot of the keys of a watch: first those below its prefixes, then its single keys. */
class KvSnapshot extends PagedSnapshot {
  readonly #catalog: Catalog
  readonly #keys: readonly string[]
  #after: string | undefined

  constructor(
    topic: PagedTopic,
    turns: Turns,
    { catalog, prefixes }: { catalog: Catalog; prefixes: PrefixSet },
  ) {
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
    // A key sorts first among the keys that start with it. Only `list` returns a key's flags and
    // session.
    const { entries } = kv.list({ prefix, limit: 1 })
    return { entries: entries.filter(({ key }) => key === prefix), more: false }
  }
}
