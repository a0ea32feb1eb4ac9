/**
 * Merges the changes that two people have made to the same text, line by line.
 *
 * @module
 */

import { diffArrays } from 'diff'

/**
 * The result of a merge. Both texts contain all changes that do not overlap, so the texts are equal
 * if no changes overlap.
 */
export interface MergedTexts {
  /** Uses the local user's version of the lines that both people have changed. */
  readonly withMine: string
  readonly withTheirs: string
}

/** Replaces the lines of the base from `from` up to, but not including, `to`. */
interface Edit {
  readonly from: number
  to: number
  readonly lines: string[]
}

/** The maximum edit distance. The time of the diff grows with the square of this number. */
const CHANGED_LINES_MAX = 2_000

/** Returns undefined if a text differs from the base in too many lines. */
export function merge(base: string, mine: string, theirs: string): MergedTexts | undefined {
  const lines = base.split('\n')
  const myEdits = editsOf(lines, mine.split('\n'))
  const theirEdits = editsOf(lines, theirs.split('\n'))
  if (!myEdits || !theirEdits) return undefined
  const preferring = (winners: readonly Edit[], others: readonly Edit[]): string => {
    const kept = others.filter((other) => !winners.some((winner) => overlap(winner, other)))
    return applied(lines, [...winners, ...kept])
  }
  return { withMine: preferring(myEdits, theirEdits), withTheirs: preferring(theirEdits, myEdits) }
}

function editsOf(base: string[], changed: string[]): Edit[] | undefined {
  const parts = diffArrays(base, changed, { maxEditLength: CHANGED_LINES_MAX })
  if (!parts) return undefined
  const edits: Edit[] = []
  let at = 0
  for (const { added, removed, value } of parts) {
    if (added || removed) {
      if (edits.at(-1)?.to !== at) edits.push({ from: at, to: at, lines: [] })
      const edit = edits.at(-1) as Edit
      if (added) edit.lines.push(...value)
      else edit.to += value.length
    }
    if (!added) at += value.length
  }
  return edits.flatMap(lineByLine)
}

/**
 * If an edit replaces a block with the same number of lines, splits it into one edit for each line.
 * Two edits then overlap only on the lines that both change.
 */
function lineByLine(edit: Edit): Edit[] {
  const { from, to, lines } = edit
  if (lines.length !== to - from) return [edit]
  return lines.map((line, at) => ({ from: from + at, to: from + at + 1, lines: [line] }))
}

/**
 * Edits of neighbouring lines do not overlap. Two insertions at the same position do, because their
 * order is undefined.
 */
function overlap(left: Edit, right: Edit): boolean {
  const isSamePlace = left.from === right.from && left.to === right.to
  return isSamePlace || (left.from < right.to && right.from < left.to)
}

function applied(base: readonly string[], edits: readonly Edit[]): string {
  const parts: (readonly string[])[] = []
  let at = 0
  for (const { from, to, lines } of edits.toSorted((a, b) => a.from - b.from || a.to - b.to)) {
    parts.push(base.slice(at, from), lines)
    at = to
  }
  return [...parts, base.slice(at)].flat().join('\n')
}
