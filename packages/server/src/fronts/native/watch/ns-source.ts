/**
 * The namespaces at the paths of a watch and below, with their resources.
 *
 * @module
 */

import type { ResyncReason } from '@rollcall/protocol'
import type { Catalog, NamespaceChanges } from '../../../operations/index.ts'
import type { TopicSource, PagedTopic, SourceListener, RevisionChanges } from './topic-source.ts'
import { whyUnknown } from './kv-source.ts'
import { namespacesFrame } from './ns-frames.ts'
import { NsSnapshot } from './ns-snapshot.ts'
import type { PathSet } from './path-set.ts'
import type { Opening } from './topic.ts'
import type { Turns } from './turns.ts'

/** Subscribes to the whole tree, since a move of an ancestor also moves the watched paths. */
const ROOT = ''

export class NsSource implements TopicSource {
  readonly part = 'ns'
  readonly #catalog: Catalog
  readonly #paths: PathSet

  constructor(catalog: Catalog, paths: PathSet) {
    this.#catalog = catalog
    this.#paths = paths
  }

  subscribe(listener: SourceListener): () => void {
    const { namespaces } = this.#catalog
    const unsubscribe = namespaces.subscribe(ROOT, (changes) => {
      const ours = this.#paths.of(changes)
      if (ours === 'moved_in') listener.restart(ours)
      else if (ours) listener.change(revisionChangesOf(ours))
    })
    const stop = namespaces.onRestart((reason) => {
      listener.restart(reason)
    })
    return () => {
      unsubscribe()
      stop()
    }
  }

  since(revision: number): readonly RevisionChanges[] | ResyncReason {
    const changes = this.#catalog.namespaces.changesSince(ROOT, revision)
    if (!changes) return whyUnknown(this.#catalog, revision)
    const missed: RevisionChanges[] = []
    for (const each of changes) {
      const ours = this.#paths.of(each)
      if (ours === 'moved_in') return ours
      if (ours) missed.push(revisionChangesOf(ours))
    }
    return missed
  }

  snapshot(topic: PagedTopic, turns: Turns): Opening {
    return new NsSnapshot(topic, { catalog: this.#catalog, paths: this.#paths, turns })
  }
}

function revisionChangesOf(changes: NamespaceChanges): RevisionChanges {
  return { revision: changes.revision, encode: () => namespacesFrame(changes) }
}
