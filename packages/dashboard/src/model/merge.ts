/**
 * Merges the changes that two people have made to the same text, line by line.
 *
 * @module
 */

import { diffArrays } from 'diff/lib/diff/array.js'
import { diff3Merge, type MergeRegion } from 'node-diff3'

/**
 * The result of a merge. Both texts contain all changes that do not overlap, so the texts are equal
 * if no changes overlap.
 */
export interface MergedTexts {
  /** Uses the local user's version of the lines that both people have changed. */
  readonly withMine: string
  readonly withTheirs: string
}

/** Some lines of the result. The two versions differ only in a conflict. */
interface Block {
  readonly mine: readonly string[]
  readonly theirs: readonly string[]
  readonly isConflict: boolean
}

/** The maximum edit distance. The time of a merge grows with it, and `node-diff3` has no limit. */
const CHANGED_LINES_MAX = 2_000
/** The start of a line up to its value, such as `  port:`, or else its indentation. */
const NAME = /^(?:[^:=>]*[:=>]|\s*)/

/**
 * Returns undefined if a text differs from the base in too many lines, or if it is unclear where a
 * change belongs.
 */
export function merge(base: string, mine: string, theirs: string): MergedTexts | undefined {
  const baseLines = base.split('\n')
  const myLines = mine.split('\n')
  const theirLines = theirs.split('\n')
  if (!isSimilar(baseLines, myLines) || !isSimilar(baseLines, theirLines)) return undefined
  // If two sections start with the same lines and one is deleted, a diff cannot tell whose lines
  // remain, so an edit of the deleted section could land in the other. A merge from the end makes
  // the opposite guess, and finds that conflict.
  const forward = diff3Merge(myLines, baseLines, theirLines).flatMap(blocksOf)
  const backward = reversed(
    diff3Merge(myLines.toReversed(), baseLines.toReversed(), theirLines.toReversed()).flatMap(
      blocksOf,
    ),
  )
  if (conflictsIn(backward) > conflictsIn(forward)) return textsOf(backward)
  const texts = textsOf(forward)
  return conflictsIn(forward) > 0 || texts.withMine === textsOf(backward).withMine
    ? texts
    : undefined
}

function isSimilar(base: string[], changed: string[]): boolean {
  return diffArrays(base, changed, { maxEditLength: CHANGED_LINES_MAX }) !== undefined
}

/**
 * Like Git, the library reports changes of neighbouring lines as one conflict. If both people have
 * changed only values there, each line is merged separately.
 */
function blocksOf({ ok, conflict }: MergeRegion<string>): Block[] {
  if (ok) return [{ mine: ok, theirs: ok, isConflict: false }]
  const { a: mine, o: base, b: theirs } = conflict
  if (base.length < 2 || !changesOnlyValues(base, mine) || !changesOnlyValues(base, theirs))
    return [{ mine, theirs, isConflict: true }]
  return base
    .flatMap((line, at) => diff3Merge(mine.slice(at, at + 1), [line], theirs.slice(at, at + 1)))
    .flatMap(blocksOf)
}

/** Whether no line was added, deleted, moved, renamed or indented. */
function changesOnlyValues(base: readonly string[], changed: readonly string[]): boolean {
  const hasNewValue = (line: string, at: number): boolean =>
    nameOf(line) === nameOf(base[at] as string) && !base.includes(line)
  return (
    changed.length === base.length &&
    changed.every((line, at) => line === base[at] || hasNewValue(line, at))
  )
}

function nameOf(line: string): string | undefined {
  return NAME.exec(line)?.[0]
}

function reversed(blocks: readonly Block[]): Block[] {
  return blocks.toReversed().map(({ mine, theirs, isConflict }) => ({
    mine: mine.toReversed(),
    theirs: theirs.toReversed(),
    isConflict,
  }))
}

function conflictsIn(blocks: readonly Block[]): number {
  return blocks.filter(({ isConflict }) => isConflict).length
}

function textsOf(blocks: readonly Block[]): MergedTexts {
  return {
    withMine: blocks.flatMap(({ mine }) => mine).join('\n'),
    withTheirs: blocks.flatMap(({ theirs }) => theirs).join('\n'),
  }
}
