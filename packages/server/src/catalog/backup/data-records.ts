/**
 * Tells data from the records that fill an empty catalog by themselves, such as the machines of
 * agents, services that register themselves, and leases with their keys. A catalog or a backup
 * without data is empty, however many of those it has.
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

/** See `key-schema.ts`. Without namespaces, every machine that registers is put into the pool. */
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

/** Expects a valid entry. */
export function isData(
  { key, value, lease }: RestoredEntry,
  selfRegistrationOf: SelfRegistrationOf | undefined,
): boolean {
  if (lease !== 0) return false
  if (!key.startsWith(`${FAMILY.definition}/`)) return DATA.test(key)
  if (parseDefinitionKey(key)?.part !== 'definition') return false
  return selfRegistrationOf?.(decodeJson(value) as Definition) === undefined
}

/** A catalog whose content is read beside its view. */
export interface CountedCatalog {
  readonly engine: Pick<Engine, 'snapshot' | 'range'>
  readonly clock: Clock
  readonly selfRegistrationOf?: SelfRegistrationOf | undefined
}

/** Reads the whole content of the engine. */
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
