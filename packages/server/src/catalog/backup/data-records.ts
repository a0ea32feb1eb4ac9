/**
 * Distinguishes user data from records that appear in an empty catalog automatically, such as
 * agents' machines, self-registered services, and leases with their keys. A catalog or backup
 * without user data counts as empty, however many automatic records it has.
 *
 * @module
 */

import { Slices, type Clock } from '@rollcall/runtime'
import type { Definition, SelfRegistrationOf } from '../definitions/definition-record.ts'
import type { Engine } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import type { RestoredEntry } from '../engine/restore-check.ts'
import { FAMILY, GROUP_PART, GROUP_SPEC, parseDefinitionKey } from '../key-schema.ts'
import { POOL_ID, ROOT_ID } from '../namespaces/namespace-record.ts'
import { MACHINE } from '../resource-types/known-types.ts'

/**
 * Matches the stored keys of user data; see `key-schema.ts`. Machines in the pool do not count,
 * because every machine that registers without namespaces is put into the pool.
 */
const DATA = new RegExp(
  `^(?:${[
    `${FAMILY.kv}/`,
    `${FAMILY.namespace}/(?!${ROOT_ID}$|${POOL_ID}$)`,
    `${FAMILY.resource}/(?!${POOL_ID}/${MACHINE}/)[^/]*/[^!]`,
    `${FAMILY.template}/[^/]*/[^!]`,
    `${FAMILY.type}/[^/]*$`,
    `${FAMILY.sentinelRules}/`,
    `${FAMILY.group}/[^/]*/(?:${GROUP_SPEC}$|${GROUP_PART.checkpoint}/)`,
  ].join('|')})`,
)

/** Whether an entry is user data. The entry must be valid. */
export function isData(
  { key, value, lease }: RestoredEntry,
  selfRegistrationOf: SelfRegistrationOf | undefined,
): boolean {
  if (lease !== 0) return false
  if (!key.startsWith(`${FAMILY.definition}/`)) return DATA.test(key)
  if (parseDefinitionKey(key)?.part !== 'definition') return false
  return selfRegistrationOf?.(decodeJson(value) as Definition) === undefined
}

/** What is needed to read a catalog's content directly from the engine, bypassing the view. */
export interface CountedCatalog {
  readonly engine: Pick<Engine, 'snapshot' | 'range'>
  readonly clock: Clock
  readonly selfRegistrationOf?: SelfRegistrationOf | undefined
}

/** Counts the entries that are user data. Reads the whole content of the engine. */
export async function countData(catalog: CountedCatalog): Promise<number> {
  const { engine, clock, selfRegistrationOf } = catalog
  await using snapshot = await engine.snapshot()
  const slices = new Slices(clock)
  let count = 0
  for await (const page of snapshot.pages()) {
    for (const entry of page) {
      if (isData(entry, selfRegistrationOf)) count += 1
      if (slices.isOver()) await slices.pause()
    }
  }
  return count
}
