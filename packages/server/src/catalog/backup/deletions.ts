/**
 * Counts what a restore would delete, by comparing the sorted keys of the catalog with those of the
 * backup. It keeps one page of each in memory.
 *
 * @module
 */

import { Slices, type Clock } from '@rollcall/runtime'
import type { KeyValue, Snapshot } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { FAMILY, GROUP_PART, GROUP_SPEC } from '../key-schema.ts'
import { decodeRules } from '../sentinel/rule-table.ts'
import type { RestoredEntry } from '../engine/restore-check.ts'

/**
 * For each kind of object, a pattern that matches exactly one stored key per object; see
 * `key-schema.ts`.
 */
const KINDS = {
  keys: `${FAMILY.kv}/`,
  versions: `${FAMILY.history}/[^!]`,
  leases: `${FAMILY.lease}/\\d+/!meta$`,
  sessions: `${FAMILY.session}/[^/]*/alive$`,
  candidates: `${FAMILY.election}/`,
  namespaces: `${FAMILY.namespace}/`,
  resources: `${FAMILY.resource}/[^/]*/[^!]`,
  templates: `${FAMILY.template}/[^/]*/[^!]`,
  types: `${FAMILY.type}/[^/]*$`,
  sentinelRules: `${FAMILY.sentinelRules}/`,
  sentinelMachines: `${FAMILY.sentinel}/`,
  groups: `${FAMILY.group}/[^/]*/${GROUP_SPEC}$`,
  workers: `${FAMILY.group}/[^/]*/${GROUP_PART.member}/`,
  checkpoints: `${FAMILY.group}/[^/]*/${GROUP_PART.checkpoint}/`,
} as const
type Kind = keyof typeof KINDS

const PATTERNS = Object.entries(KINDS).map(
  ([kind, start]) => [kind as Kind, new RegExp(`^${start}`)] as const,
)

export type Deletions = Readonly<Record<Kind | 'persistentInstances', number>>

/**
 * Counts, by kind, the objects in `present` that `backup` lacks. Reads `backup` to its end.
 * Persistent instances follow separate rules and are not counted here.
 */
export async function countDeletions(
  present: Snapshot,
  backup: AsyncIterable<readonly RestoredEntry[]>,
  clock: Clock,
): Promise<Record<Kind, number>> {
  const counts = Object.fromEntries(PATTERNS.map(([kind]) => [kind, 0])) as Record<Kind, number>
  const slices = new Slices(clock)
  const saved = entriesOf(backup)
  try {
    let next = await saved.next()
    for await (const page of present.pages()) {
      for (const entry of page) {
        while (!next.done && compareKeys(next.value.key, entry.key) < 0) next = await saved.next()
        const same = next.value?.key === entry.key ? next.value : undefined
        const [kind] = PATTERNS.find(([, pattern]) => pattern.test(entry.key)) ?? []
        if (kind === 'sentinelRules') counts[kind] += lostRules(entry, same)
        else if (kind && !same) counts[kind] += 1
        // A list of rules can have a megabyte.
        if (kind === 'sentinelRules' ? slices.isBegun : slices.isOver()) await slices.pause()
      }
    }
    while (!next.done) next = await saved.next()
    return counts
  } finally {
    await saved.return(undefined)
  }
}

/**
 * Counts the Sentinel rules that the backup lacks. All rules of one kind are stored as one value
 * and have no ids, so a changed rule counts as deleted.
 */
function lostRules(present: KeyValue, saved: RestoredEntry | undefined): number {
  const textsOf = (entry: RestoredEntry | undefined): string[] =>
    ((entry && decodeRules(entry.value)) ?? []).map((rule) => JSON.stringify(rule))
  const kept = new Set(textsOf(saved))
  return textsOf(present).filter((text) => !kept.has(text)).length
}

async function* entriesOf(
  pages: AsyncIterable<readonly RestoredEntry[]>,
): AsyncGenerator<RestoredEntry, undefined, undefined> {
  for await (const page of pages) yield* page
}
