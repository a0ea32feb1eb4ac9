/**
 * Pure functions for overlays. An overlay is metadata that an update adds to the client's metadata,
 * and that the next overlay replaces. The fact `overlay` lists the keys that the overlay changed,
 * with their earlier values.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'

type Metadata = Readonly<Record<string, string>>

interface Overlaid {
  readonly metadata: Metadata
  readonly overlay: string
}

/** `before` is null for a key that the overlay has added. */
type Change = readonly [key: string, before: string | null, after: string]

/**
 * Applies an overlay. First undoes the previous overlay, except for keys that something else has
 * written since.
 */
export function withOverlay(facts: Overlaid, overlay: Metadata): Overlaid {
  const pairs = new Map(Object.entries(facts.metadata))
  for (const [key, before, after] of changesIn(facts.overlay)) {
    if (pairs.get(key) !== after) continue
    if (typeof before === 'string') pairs.set(key, before)
    else pairs.delete(key)
  }
  const changes: Change[] = []
  for (const [key, after] of Object.entries(overlay)) {
    const before = pairs.get(key) ?? null
    if (before !== after) changes.push([key, before, after])
    pairs.set(key, after)
  }
  return { metadata: Object.fromEntries(pairs), overlay: textOf(changes) }
}

/** Removes keys from the fact `overlay`, so that the next overlay does not restore their earlier values. */
export function overlayWithout(overlay: string, keys: readonly string[]): string {
  return textOf(changesIn(overlay).filter(([key]) => !keys.includes(key)))
}

/** Checks a value from a file or from another node. */
export function isOverlay(value: unknown): boolean {
  if (value === '') return true
  const changes = typeof value === 'string' ? tryJson(value) : undefined
  return Array.isArray(changes) && changes.every(isChange)
}

function textOf(changes: readonly Change[]): string {
  return changes.length > 0 ? JSON.stringify(changes) : ''
}

function changesIn(overlay: string): readonly Change[] {
  return overlay === '' ? [] : (JSON.parse(overlay) as Change[])
}

function isChange(value: unknown): boolean {
  if (!Array.isArray(value)) return false
  const [key, before, after] = value as unknown[]
  return [key, before ?? '', after].every((text) => typeof text === 'string')
}
