/**
 * Reads the tree of namespaces, the types of resources, and a key with its history.
 *
 * @module
 */

import { hasCode, type KvEntry, type ReadOptions } from '@rollcall/client/browser'
import { NACOS_PREFIX, type KvHistory, type NamespaceTree } from '@rollcall/protocol'
import type { Described } from '../model/resource-fields.ts'
import { everyBelow, sortedTypes } from '../model/tree.ts'
import { api } from './connection.ts'

/** The deepest tree that the catalog allows. */
const DEPTH = 32

export interface Subtree extends NamespaceTree {
  /** False if the node refuses a tree of this size. It then has one level. */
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

/** The built-in and described types, and those that only their resources make known. */
export async function readTypes(): Promise<Described[]> {
  const described = new Map<string, Described>()
  for await (const one of api().types.every()) described.set(one.type, one)
  const root = await readTree('')
  const used = (root ? everyBelow(root) : []).flatMap(({ resources }) => Object.keys(resources))
  return sortedTypes([...described.keys(), ...used]).map(
    (type) => described.get(type) ?? undescribed(type),
  )
}

export function undescribed(type: string): Described {
  return { type, primaryKey: null, schema: null }
}

export interface KeyRead {
  /** Undefined if the key does not exist. */
  readonly entry: KvEntry | undefined
  readonly history: KvHistory
  /** Only of a configuration of Nacos, whose type they are. */
  readonly flags: string | undefined
}

export async function readKey(key: string, options?: ReadOptions): Promise<KeyRead> {
  const { kv } = api()
  const [entry, history, list] = await Promise.all([
    kv.get(key, options),
    kv.history(key),
    // Only a list has flags.
    key.startsWith(NACOS_PREFIX)
      ? kv.list({ ...options, prefix: key, limit: 1, keysOnly: true })
      : undefined,
  ])
  return { entry, history, flags: list?.entries.find((one) => one.key === key)?.flags }
}
