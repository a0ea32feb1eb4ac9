/**
 * One state of a list, with its index. Immutable, and pure.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import { stateOf, type ListState } from './content-index.ts'
import type { ListForm } from './list-forms.ts'
import { PART_STEPS, shownIn, totalsOf, type KeptRow, type Part, type Totals } from './row-parts.ts'

/** A list with more characters is never joined. All nodes must agree on this number. */
export const SHORT_SIZE_MAX = 512 * 1_024

export interface Content {
  readonly form: ListForm
  readonly parts: readonly Part[]
}

export interface Edition extends Content, Totals {
  readonly state: ListState
}

/** Returns `before` if it shows the same rows. */
export function* editionOf(content: Content, wallMs: number, before?: Edition): Steps<Edition> {
  const { size, sum } = totalsOf(content.parts)
  if (before?.size === size && before.sum === sum) return before
  const hashed = size > SHORT_SIZE_MAX ? `${size} ${sum}` : yield* hashedTextOf(content)
  return { ...content, size, sum, state: stateOf(hashed, wallMs, before?.state) }
}

/** Returns the whole answer. Only for short lists. */
export function* textOf(content: Content): Steps<string> {
  const { form, parts } = content
  const { heads, groups } = form.arranged(yield* rowsOf(parts), nearZoneOf(content))
  const [start, end] = form.frame(heads)
  return start + groups.flat().join(',') + end
}

/** The zone whose instances come first in a list with `near`, if that names a node. */
export function nearZoneOf({ parts }: Content): string | undefined {
  return parts.find(({ nearZone }) => nearZone !== undefined)?.nearZone
}

/** Earlier releases hash this same text. */
function* hashedTextOf(content: Content): Steps<string> {
  if (content.form.isHashedAsSent) return yield* textOf(content)
  return (yield* rowsOf(content.parts)).map(({ json, unsent }) => json + unsent).join('\n')
}

function* rowsOf(parts: readonly Part[]): Steps<KeptRow[]> {
  const rows: KeptRow[] = []
  for (const [at, part] of parts.entries()) {
    // A node with thousands of instances fills whole parts with rows that are not shown.
    if (part.lastKey === parts[at - 1]?.lastKey) continue
    rows.push(...shownIn(part, parts[at - 1]))
    yield PART_STEPS
  }
  return rows
}
