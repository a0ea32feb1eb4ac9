/**
 * Reads the tree of namespaces and the types of resources.
 *
 * @module
 */

import { hasCode } from '@rollcall/client/browser'
import type { NamespaceTree } from '@rollcall/protocol'
import type { TypeDescription } from '../model/resource-fields.ts'
import { everyBelow, sortedTypes } from '../model/tree.ts'
import { api } from './connection.ts'

/** The deepest tree that the catalog allows. */
const DEPTH = 32

export interface Subtree extends NamespaceTree {
  /** False if the node refused to send a tree of this size. The tree then has only one level. */
  readonly isWhole: boolean
}

export async function readTree(path: string, depth = DEPTH): Promise<Subtree | undefined> {
  try {
    const tree = await api().namespaces.get(path, { depth })
    return tree && { ...tree, isWhole: depth === DEPTH }
  } catch (error) {
    if (depth === DEPTH && hasCode(error, 'limit_exceeded')) return await readTree(path, 1)
    throw error
  }
}

/**
 * Reads all resource types: the built-in types, the types with a description, and the types that
 * are known only because resources use them.
 */
export async function readTypes(): Promise<TypeDescription[]> {
  const described = new Map<string, TypeDescription>()
  for await (const one of api().types.every()) described.set(one.type, one)
  const root = await readTree('')
  const used = (root ? everyBelow(root) : []).flatMap(({ resources }) => Object.keys(resources))
  return sortedTypes([...described.keys(), ...used]).map(
    (type) => described.get(type) ?? undescribed(type),
  )
}

export function undescribed(type: string): TypeDescription {
  return { type, primaryKey: null, schema: null }
}
