/**
 * The JSON form of namespaces, types and resources.
 *
 * @module
 */

import {
  BUILT_IN_FIELDS,
  incompleteOf,
  type Namespace as SentNamespace,
  type NamespaceTree as SentTree,
  type Resource as SentResource,
  type ResourceType as SentType,
} from '@rollcall/protocol'
import type { Namespace, NamespaceTree, Resource, ResourceType } from '../../../operations/index.ts'

export function presentNamespace(namespace: Namespace): SentNamespace {
  const { id, path, name, kind, match = null, comment, revision } = namespace
  return { id, path, name, kind, match, comment, revision }
}

export function presentTree(tree: NamespaceTree): SentTree {
  return {
    ...presentNamespace(tree),
    children: tree.children.map(presentTree),
    resources: Object.fromEntries(tree.resources),
  }
}

export function presentResource({ id, ns, type, properties, revision }: Resource): SentResource {
  const resource = { id, ns, type, properties, revision }
  const incomplete = incompleteOf(type, properties)
  return incomplete ? { ...resource, incomplete } : resource
}

export function presentType(described: ResourceType): SentType {
  const { type, primaryKey = null, schema = null, revision } = described
  const sent = { type, primaryKey, schema: schema as SentType['schema'], revision }
  const fields = BUILT_IN_FIELDS.get(type)
  return fields ? { ...sent, fields: [...fields] } : sent
}
