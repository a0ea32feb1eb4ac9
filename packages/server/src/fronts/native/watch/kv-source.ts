/**
 * The keys of a watch.
 *
 * @module
 */

import type { ResyncReason, KvEvent, WatchedPut } from '@rollcall/protocol'
import { frame } from '../../../http/event-stream.ts'
import type { Catalog, KvChanges, KeyValue } from '../../../operations/index.ts'
import { base64Of } from '../../shared/base64.ts'
import { withRevision } from './frames.ts'
import type { TopicSource, PagedTopic, SourceListener, EncodableRevision } from './topic-source.ts'
import { KvSnapshot } from './kv-snapshot.ts'
import type { PrefixSet } from './prefix-set.ts'
import type { Opening, TopicFrame } from './topic.ts'
import type { Turns } from './turns.ts'

export class KvSource implements TopicSource {
  readonly part = 'kv'
  readonly #catalog: Catalog
  readonly #prefixes: PrefixSet

  /** Throws if the caller may read no key below one of the prefixes, before a stream is open. */
  constructor(catalog: Catalog, prefixes: PrefixSet) {
    for (const prefix of [...prefixes.prefixes, ...prefixes.keys]) {
      catalog.kv.list({ prefix, limit: 0 })
    }
    this.#catalog = catalog
    this.#prefixes = prefixes
  }

  subscribe(listener: SourceListener): () => void {
    const { kv } = this.#catalog
    const unsubscribe = kv.subscribe(this.#prefixes.common, (changes) => {
      const ours = this.#prefixes.of(changes)
      if (ours) listener.change(revisionChangesOf(ours))
    })
    const stop = kv.onRestart((reason) => {
      listener.restart(reason)
    })
    return () => {
      unsubscribe()
      stop()
    }
  }

  since(revision: number): readonly EncodableRevision[] | ResyncReason {
    const changes = this.#prefixes.changesSince(this.#catalog.kv, revision)
    return changes?.map(revisionChangesOf) ?? whyUnknown(this.#catalog, revision)
  }

  snapshot(topic: PagedTopic, turns: Turns): Opening {
    return new KvSnapshot(topic, { catalog: this.#catalog, prefixes: this.#prefixes, turns })
  }
}

/** A revision that this catalog has not reached belongs to another catalog, or to one that was lost. */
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
