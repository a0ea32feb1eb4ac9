/**
 * Writes keys at one node of a cluster, and expects them at another.
 *
 * @module
 */

import { expect } from 'vitest'
import type { MemberNodes } from './member-nodes.ts'

/** Writes ten keys, and returns those that were acknowledged. */
export async function writeSome(nodes: MemberNodes, id: string, prefix: string): Promise<string[]> {
  const keys = Array.from({ length: 10 }, (_, at) => `${prefix}/${at}`)
  const statuses = await Promise.all(keys.map((key) => nodes.put(id, key, key)))
  return keys.filter((_, at) => statuses[at] === 200)
}

export async function expectAll(
  nodes: MemberNodes,
  id: string,
  keys: readonly string[],
): Promise<void> {
  const found = await Promise.all(keys.map((key) => nodes.read(id, key)))
  expect(found).toEqual(keys)
}
