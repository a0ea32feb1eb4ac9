/**
 * Requests of scenarios to the catalog of a node.
 *
 * @module
 */

import { API_BASE, HEADERS, type Cluster } from '@rollcall/protocol'
import type { Filled, KvFilling } from '../drivers/catalog/kv-fill.ts'
import { DRIVER_CORE } from '../suite/scenario.ts'
import { Driver } from '../tools/driver.ts'
import type { OurNode } from '../tools/our-node.ts'

const FILLED_WITHIN_MS = 600_000

/** Returns the newest revision. */
export async function revisionOf({ url }: OurNode): Promise<number> {
  const answer = await fetch(`${url}${API_BASE}/cluster`)
  const { catalog } = (await answer.json()) as Cluster
  if (!catalog) throw new Error('The node has no catalog.')
  return catalog.revision
}

/** Writes the first `count` keys of the workload. */
export async function fillCatalog(
  { url }: OurNode,
  filling: Omit<KvFilling, 'url'>,
): Promise<Filled> {
  await using driver = new Driver('catalog/kv-fill', DRIVER_CORE, { ...filling, url })
  return await driver.report<Filled>('filled', FILLED_WITHIN_MS)
}

/** Returns the size of a value in bytes. Rejects if it is missing. */
export async function sizeOf({ url }: OurNode, path: string): Promise<number> {
  const answer = await fetch(`${url}${path}`)
  const bytes = await answer.arrayBuffer()
  if (!answer.ok) throw new Error(`GET ${path} was answered with ${answer.status}.`)
  if (answer.headers.get(HEADERS.revision) === null) throw new Error('A read has no revision.')
  return bytes.byteLength
}
