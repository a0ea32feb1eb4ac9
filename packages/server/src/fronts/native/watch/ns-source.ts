/**
 * The topic source for the namespaces at and below the paths of a watch, with their resources.
 *
 * @module
 */

import type { NsEvent } from '@rollcall/protocol'
import { allOf } from '@rollcall/runtime'
import { frame } from '../../../http/event-stream.ts'
import type { Catalog, NamespaceChanges, NamespaceChange } from '../../../operations/index.ts'
import { presentNamespace, presentResource } from '../resources/present-resources.ts'
import { withRevision } from './frames.ts'
import { whyUnknown } from './kv-source.ts'
import { NsSnapshot } from './ns-snapshot.ts'
import type { PathSet } from './path-set.ts'
import type { EncodableRevision, TopicFrame, TopicSource } from './topic.ts'

/** Subscribes to the whole tree, since a move of an ancestor also moves the watched paths. */
const ROOT = ''

export function nsSource(catalog: Catalog, paths: PathSet): TopicSource {
  const { namespaces } = catalog
  return {
    part: 'ns',
    subscribe: (listener) =>
      allOf(
        namespaces.subscribe(ROOT, (changes) => {
          const ours = paths.of(changes)
          if (ours === 'moved_in') listener.restart(ours)
          else if (ours) listener.change(revisionChangesOf(ours))
        }),
        namespaces.onRestart((reason) => listener.restart(reason)),
      ),
    since(revision) {
      const changes = namespaces.changesSince(ROOT, revision)
      if (!changes) return whyUnknown(catalog, revision)
      const missed: EncodableRevision[] = []
      for (const each of changes) {
        const ours = paths.of(each)
        if (ours === 'moved_in') return ours
        if (ours) missed.push(revisionChangesOf(ours))
      }
      return missed
    },
    snapshot: (topic, turns) => new NsSnapshot(topic, { catalog, paths, turns }),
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
