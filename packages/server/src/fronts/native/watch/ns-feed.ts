/**
 * The namespaces at the paths of a watch and below, with their resources.
 *
 * @module
 */

import type { ResyncReason } from '@rollcall/protocol'
import type { Catalog, NamespaceChanges } from '../../../operations/index.ts'
import type { CatalogFeed, FeedTopic, FeedListener, RevisionChanges } from './catalog-feed.ts'
import { whyUnknown } from './kv-feed.ts'
import { namespacesFrame } from './ns-frames.ts'
import { NsSnapshot } from './ns-snapshot.ts'
import type { PathSet } from './path-set.ts'
import type { Opening } from './topic.ts'
import type { Turns } from './turns.ts'

/** Subscribes to the whole tree, since a move of an ancestor also moves the watched paths. */
const ROOT = ''

export class NsFeed implements CatalogFeed {
  readonly part = 'ns'
  readonly #catalog: Catalog
  readonly #paths: PathSet

  constructor(catalog: Catalog, paths: PathSet) {
    this.#catalog = catalog
    this.#paths = paths
  }

  subscribe(listener: FeedListener): () => void {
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

  snapshot(topic: FeedTopic, turns: Turns): Opening {
    return new NsSnapshot(topic, { catalog: this.#catalog, paths: this.#paths, turns })
  }
}

function revisionChangesOf(changes: NamespaceChanges): RevisionChanges {
  return { revision: changes.revision, encode: () => namespacesFrame(changes) }
}
