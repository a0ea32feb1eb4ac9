/**
 * The events of `GET /watch`, each one line of JSON in the `data:` of an SSE event.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { KvEntry, Revision } from './keys/kv.ts'
import { Namespace } from './resources/namespace.ts'
import { Resource } from './resources/resource.ts'
import { Field, Optional } from './schemas.ts'
import { Instance } from './services/instance.ts'
import { Protected, SiteChoice } from './services/service.ts'

/** Why a watcher no longer sees an instance. `filtered`: it no longer matches the filter. */
export const REMOVAL_REASONS = ['cancelled', 'evicted', 'hidden', 'filtered'] as const
export type RemovalReason = (typeof REMOVAL_REASONS)[number]

/**
 * Why a watcher starts over. The last three apply only to watches of the catalog. `moved_in`: a
 * namespace was moved below the watched path.
 */
export const RESYNC_REASONS = [
  'slow',
  'too_old',
  'other_node',
  'restored',
  'compacted',
  'moved_in',
] as const
export type ResyncReason = (typeof RESYNC_REASONS)[number]

/** What a watch can cover. One watch can have several parts. */
const WATCH_PARTS = ['services', 'kv', 'ns'] as const
export type WatchPart = (typeof WATCH_PARTS)[number]

export const SnapshotEvent = Type.Object({
  service: Type.String(),
  env: Type.String(),
  known: Field.Boolean('False when the node holds no record of the service.'),
  revision: Type.Integer(),
  token: Type.String(),
  protected: Protected,
  sites: Type.Optional(SiteChoice),
  instances: Type.Array(Instance),
})
export type SnapshotEvent = Static<typeof SnapshotEvent>

export const Removal = Type.Object({
  zone: Type.String(),
  id: Type.String(),
  reason: Type.Enum([...REMOVAL_REASONS]),
})
export type Removal = Static<typeof Removal>

export const ChangeEvent = Type.Object({
  service: Type.String(),
  env: Type.String(),
  revision: Type.Integer(),
  token: Type.String(),
  sites: Type.Optional(SiteChoice),
  upserted: Type.Array(Instance),
  removed: Type.Array(Removal),
})
export type ChangeEvent = Static<typeof ChangeEvent>

/** A page of the keys with a prefix. The first page replaces everything known about the prefix. */
export const KvSnapshotEvent = Type.Object({
  revision: Revision,
  prefix: Field.String('The watched prefix or key.'),
  entries: Type.Array(KvEntry),
  more: Field.Boolean('Whether another page of the prefix follows.'),
})
export type KvSnapshotEvent = Static<typeof KvSnapshotEvent>

export const WatchedPut = Type.Object({
  key: Type.String(),
  valueBase64: Type.String(),
  modRevision: Revision,
  lease: Optional.Integer(),
})
export type WatchedPut = Static<typeof WatchedPut>

/** All changes of one revision to the watched prefixes. */
export const KvEvent = Type.Object({
  revision: Revision,
  puts: Type.Array(WatchedPut),
  deletes: Type.Array(Type.String()),
})
export type KvEvent = Static<typeof KvEvent>

/** A page of a namespace and its descendants. The first page replaces all that is known of them. */
export const NsSnapshotEvent = Type.Object({
  revision: Revision,
  path: Type.String(),
  namespaces: Type.Array(Namespace, {
    description: 'In no particular order. Their resources follow on this page or on later ones.',
  }),
  resources: Type.Array(Resource),
  templates: Type.Array(Resource, { description: 'The templates of branches.' }),
  more: Field.Boolean('Whether another page of the path follows.'),
})
export type NsSnapshotEvent = Static<typeof NsSnapshotEvent>

const NAMESPACE_CHANGES = [
  'created',
  'changed',
  'moved',
  'deleted',
  'resources',
  'templates',
] as const

/** The changes of one revision to one namespace. A revision may cause several of these events. */
export const NsEvent = Type.Object({
  revision: Revision,
  path: Field.String('The path of the namespace; for a moved namespace, the old path.'),
  kind: Type.Enum([...NAMESPACE_CHANGES]),
  namespace: Type.Optional(Namespace),
  id: Optional.String('The id of a deleted namespace.'),
  type: Optional.String('The type of the resources or templates.'),
  upserted: Optional.Array(Resource, { description: 'New and changed resources.' }),
  removed: Optional.Array(Type.String(), { description: 'The ids of removed resources.' }),
  more: Type.Optional(
    Type.Literal(true, { description: 'Another event of the same revision follows.' }),
  ),
})
/**
 * A namespace event. `moved` also covers a rename. Descendants move with the namespace, and get no
 * events of their own.
 */
export type NsEvent = { revision: number; path: string; more?: true } & (
  | { kind: 'created' | 'changed' | 'moved'; namespace: Namespace }
  | { kind: 'deleted'; id: string }
  | { kind: 'resources' | 'templates'; type: string; upserted: Resource[]; removed: string[] }
)

export const ResyncEvent = Type.Object({
  reason: Type.Enum([...RESYNC_REASONS]),
  part: Optional.Enum([...WATCH_PARTS], {
    description:
      'In a watch of several parts, the part that starts over. If absent, all parts start over.',
  }),
})
export type ResyncEvent = Static<typeof ResyncEvent>
