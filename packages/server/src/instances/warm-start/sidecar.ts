/**
 * The sidecar file of a warm start. `instances.ndjson` contains exactly the fields that the first
 * release accepts, so that a downgrade works. This file contains the facts that were added later.
 *
 * Each line includes the content version of its facts. Lines for other versions are ignored, so an
 * outdated file does no harm.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'
import { PartReader } from '../record/part-reader.ts'
import { laterFactsOf, hasLaterFacts, withLaterFacts } from '../record/record-codec.ts'
import type { Content, StoredInstance } from '../record/record.ts'

/** The facts of one version of one instance. */
export interface LaterFacts {
  readonly version: string
  readonly facts: readonly unknown[]
}

/**
 * Whether content needs a line in the sidecar. Every instance has a registrant, so the main
 * file stores that fact too, and most instances need no second line.
 */
export function needsSidecar(content: Content): boolean {
  return hasLaterFacts(content, 'registrant')
}

/** Returns `[version, facts]`; undefined for an instance without such facts. */
export function encodeLaterFacts(stored: StoredInstance): string | undefined {
  const { content } = stored.record
  if (!content || !needsSidecar(content)) return undefined
  return JSON.stringify([versionOf(stored, content), laterFactsOf(content)])
}

/** Returns undefined when the line is not valid. */
export function decodeLaterFacts(line: string): LaterFacts | undefined {
  const reader = new PartReader()
  const [version, facts] = reader.fields(tryJson(line), 2)
  if (typeof version !== 'string' || !Array.isArray(facts)) return undefined
  return { version, facts }
}

/** Adds the facts to the instances with the same content version. */
export function addLaterFacts(
  instances: readonly StoredInstance[],
  lines: readonly LaterFacts[],
): readonly StoredInstance[] {
  const factsByVersion = new Map(lines.map(({ version, facts }) => [version, facts]))
  return instances.map((stored) => {
    const { key, record } = stored
    const facts = record.content && factsByVersion.get(versionOf(stored, record.content))
    if (!record.content || !facts) return stored
    return { key, record: { ...record, content: withLaterFacts(record.content, facts) } }
  })
}

/** Unique, since names contain no spaces. */
function versionOf({ key }: StoredInstance, { contentVersion }: Content): string {
  const { at, by } = contentVersion
  return [key.env, key.service, key.zone, key.id, at, by.node, by.inc].join(' ')
}
