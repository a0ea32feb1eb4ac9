/**
 * Namespaces in requests and responses.
 *
 * A path such as `product/server` starts below the root. The path of the root is empty.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Revision } from '../keys/kv.ts'
import { NAMESPACE_NAME_PATTERN } from '../names.ts'
import { closedObject, Field, nullable, Optional } from '../schemas.ts'

const NAMESPACE_KINDS = ['leaf', 'inner'] as const
export type NamespaceKind = (typeof NAMESPACE_KINDS)[number]

/** The display names of the kinds. */
export const KIND_WORDS: Readonly<Record<NamespaceKind, string>> = { leaf: 'leaf', inner: 'branch' }

const Name = Type.String({
  pattern: NAMESPACE_NAME_PATTERN,
  description:
    '1 to 64 letters of any script, digits and `-`, without uppercase letters. Stored in NFC.',
})

const Kind = Type.Enum([...NAMESPACE_KINDS], {
  description:
    '`leaf`: contains resources. `inner`: a branch, which contains namespaces, and templates that are copied into new namespaces.',
})

const MATCH = {
  description:
    'An RE2 expression. New machines whose hostname contains a match are registered in this leaf. It has no effect in a branch. In an answer or a patch, null means that there is no expression.',
}

/** A namespace without its children and resources. */
export const Namespace = Type.Object(
  {
    id: Field.String('Does not change when the namespace is renamed or moved.'),
    path: Type.String(),
    name: Field.String(
      'The last part of the path. The name of the root is set with `--root-name`.',
    ),
    kind: Kind,
    match: nullable(Type.String(), MATCH),
    comment: Type.String(),
    revision: Field.Integer(
      "The revision of the namespace's last change, not counting changes of its resources.",
    ),
  },
  { title: 'namespace' },
)
export type Namespace = Static<typeof Namespace>

const counts = {
  description:
    'The number of resources in this namespace itself, by type. For a branch, the number of templates.',
}

/** A namespace with its descendants, down to the requested depth. */
export const NamespaceTree = Type.Object({
  ...Namespace.properties,
  children: Type.Array(Type.Unsafe<Namespace>(Type.Ref('NamespaceTree')), {
    description: 'The child namespaces. Each child has the same fields as its parent.',
  }),
  resources: Type.Record(Type.String(), Type.Integer(), counts),
})
export interface NamespaceTree extends Namespace {
  children: NamespaceTree[]
  resources: Record<string, number>
}

export const NewNamespace = closedObject({
  name: Name,
  kind: Kind,
  match: Optional.String(MATCH),
  comment: Optional.String(),
  copyTemplates: Optional.Boolean(
    "With false, the namespace gets no copies of its parent's templates. Default: true.",
  ),
})
export type NewNamespace = Static<typeof NewNamespace>

export const NamespacePatch = closedObject({
  name: Type.Optional(Name),
  parent: Optional.String(
    'The path of the new parent, empty for the root. All descendants move along.',
  ),
  kind: Optional.Enum([...NAMESPACE_KINDS], {
    description:
      "Only an empty namespace can change its kind. The copies that it received of its parent's templates are converted from resources into templates, or the reverse.",
  }),
  match: Type.Optional(nullable(Type.String(), MATCH)),
  comment: Optional.String(),
  ifRevision: Optional.Like(Revision, 'Change the namespace only if it has this revision.'),
})
export type NamespacePatch = Static<typeof NamespacePatch>
