import { Type } from 'typebox'
import { Namespace, NamespacePatch, NamespaceTree, NewNamespace } from '../resources/namespace.ts'
import { Field, Optional } from '../schemas.ts'
import { FRESHNESS } from './parameters.ts'
import type { Routes } from './route.ts'

const AT_PATH = {
  params: {
    path: Field.String('Names from the root down, separated by slashes: `product/server`.'),
  },
  rest: 'path',
}

const CREATE = {
  needs: 'write namespaces',
  isKeyed: true,
  body: NewNamespace,
  answers: { 201: Namespace },
} as const

const READ = {
  needs: 'read namespaces',
  query: {
    depth: Optional.Integer({
      minimum: 0,
      description: 'How many levels of children to return; 0: none. Default 1.',
    }),
    ...FRESHNESS,
  },
  // The schema describes one level of children, while the type describes all levels.
  answers: { 200: Type.Unsafe<NamespaceTree>(NamespaceTree) },
} as const

export const NAMESPACE_ROUTES = {
  'POST /namespaces': {
    id: 'createTopNamespace',
    summary: 'Create a namespace below the root',
    description: 'The header `Location` contains the URL of the new namespace.',
    ...CREATE,
    errors: ['already_exists', 'idempotency_conflict'],
    example: { body: { name: 'shop', kind: 'inner', comment: 'all that sells' } },
  },
  'POST /namespaces/{path}': {
    id: 'createNamespace',
    summary: 'Create a namespace below another',
    description:
      "The new namespace gets copies of its parent's templates, and the header `Location` contains its URL. If the parent is an empty leaf without `match`, and the caller may write it, the parent becomes a branch. If the parent is any other leaf, the request returns `invalid_parent`.",
    ...CREATE,
    ...AT_PATH,
    errors: ['namespace_not_found', 'invalid_parent', 'already_exists', 'idempotency_conflict'],
    example: { path: { path: 'shop' }, body: { name: 'db', kind: 'leaf', match: '^db-[0-9]+$' } },
  },
  'GET /namespaces': {
    id: 'getRootNamespace',
    summary: 'The root namespace and its children',
    description: 'An answer with more than 10,000 namespaces is refused with `limit_exceeded`.',
    ...READ,
    example: { query: 'depth=5' },
  },
  'GET /namespaces/{path}': {
    id: 'getNamespace',
    summary: 'A namespace and its children',
    ...READ,
    ...AT_PATH,
    errors: ['namespace_not_found'],
    example: { path: { path: 'shop/db' } },
  },
  'PATCH /namespaces/{path}': {
    id: 'changeNamespace',
    summary: 'Rename, move or describe a namespace, or change the kind of an empty namespace',
    description:
      'A move includes everything below the namespace. If the new parent is an empty leaf, it becomes a branch. The request returns `forbidden` if it changes the root, or the name, parent or kind of `pool`.',
    needs: 'write namespaces',
    isKeyed: true,
    ...AT_PATH,
    body: NamespacePatch,
    answers: { 200: Namespace },
    errors: [
      'namespace_not_found',
      'would_cycle',
      'not_empty',
      'invalid_parent',
      'already_exists',
      'revision_conflict',
    ],
    example: { path: { path: 'shop/db' }, body: { name: 'databases', parent: '' } },
  },
  'DELETE /namespaces/{path}': {
    id: 'deleteNamespace',
    summary: 'Delete a namespace that holds neither namespaces nor machines',
    description:
      "The namespace's other resources are deleted with it. Deleting the root or `pool` returns `forbidden`.",
    needs: 'write namespaces',
    isKeyed: true,
    ...AT_PATH,
    answers: { 204: null },
    errors: ['namespace_not_found', 'not_empty'],
    example: { path: { path: 'shop' } },
  },
} satisfies Routes
