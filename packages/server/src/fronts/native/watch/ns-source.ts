/**
 * The namespaces at the paths of a watch and below, with their resources.
 *
 * @module
 */

import type { ResyncReason, NsEvent } from '@rollcall/protocol'
import { allOf } from '@rollcall/runtime'
import { frame } from '../../../http/event-stream.ts'
import type { Catalog, NamespaceChanges, NamespaceChange } from '../../../operations/index.ts'
import { presentNamespace, presentResource } from '../resources/present-resources.ts'
import { withRevision } from './frames.ts'
import { whyUnknown } from './kv-source.ts'
import { NsSnapshot } from './ns-snapshot.ts'
import type { PathSet } from './path-set.ts'
import type {
  EncodableRevision,
  Opening,
  PagedTopic,
  SourceListener,
  TopicFrame,
  TopicSource,
} from './topic.ts'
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
    return allOf(
      namespaces.subscribe(ROOT, (changes) => {
        const ours = this.#paths.of(changes)
        if (ours === 'moved_in') listener.restart(ours)
        else if (ours) listener.change(revisionChangesOf(ours))
      }),
      namespaces.onRestart((reason) => listener.restart(reason)),
    )
  }

  since(revision: number): readonly EncodableRevision[] | ResyncReason {
    const changes = this.#catalog.namespaces.changesSince(ROOT, revision)
    if (!changes) return whyUnknown(this.#catalog, revision)
    const missed: EncodableRevision[] = []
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

function revisionChangesOf(changes: NamespaceChanges): EncodableRevision {
  return { revision: changes.revision, encode: () => namespacesFrame(changes) }
}

/** Encodes one revision, with an event for each changed place. */
function namespacesFrame({ revision, changes }: NamespaceChanges): TopicFrame {
  const last = changes.length - 1
  const [first, ...others] = changes.map((change, at) =>
    frame('ns', { ...eventOf(revision, change), ...(at < last && { more: true }) }),
  )
  if (!first) throw new Error('The catalog reported a revision without changes.')
  const count = changes.reduce((sum, change) => sum + weightOf(change), 0)
  return withRevision([first, ...others], revision, count)
}

function eventOf(revision: number, change: NamespaceChange): NsEvent {
  if ('namespace' in change) {
    const namespace = presentNamespace(change.namespace)
    const path = change.kind === 'moved' ? change.path : namespace.path
    return { revision, path, kind: change.kind, namespace }
  }
  const { path } = change
  if (change.kind === 'deleted') return { revision, path, kind: 'deleted', id: change.id }
  const { kind, type, removed } = change
  const upserted = change.upserted.map(presentResource)
  return { revision, path, kind, type, upserted, removed: [...removed] }
}

function weightOf(change: NamespaceChange): number {
  return 'upserted' in change ? Math.max(change.upserted.length + change.removed.length, 1) : 1
}
