/**
 * The lines that differ between two texts, and the words that differ in those lines.
 *
 * @module
 */

import type { StructuredPatchHunk } from 'diff'
// The library's index would bring its other algorithms into the bundle.
import { diffWordsWithSpace } from 'diff/lib/diff/word.js'
import { structuredPatch } from 'diff/lib/patch/create.js'

export interface DiffLine {
  /** A `note` line gives the position of the following lines, or says what is omitted. */
  readonly kind: 'same' | 'added' | 'removed' | 'note'
  /** The text of the line, without its line ending. */
  readonly text: string
  /**
   * The text split into changed and unchanged parts. Set if the line is paired with a similar line.
   */
  readonly words?: readonly Words[] | undefined
  /** The name of a changed line's line ending. Set only if the texts use more than one kind. */
  readonly end?: string | undefined
}

interface Words {
  readonly text: string
  readonly isChanged: boolean
}

const CONTEXT_LINES = 3
/** The maximum edit distance. The time of the diff grows with the square of this number. */
const EDITS_MAX = 1_000
const WORD_EDITS_MAX = 40
const WORDS_MAX_LENGTH = 20_000
const LINES_MAX = 2_000
const KINDS: Readonly<Record<string, DiffLine['kind']>> = {
  ' ': 'same',
  '+': 'added',
  '-': 'removed',
}
const LINE_END = /\r\n?|\n/g
const END_NAMES: Readonly<Record<string, string>> = { '\n': 'LF', '\r\n': 'CRLF', '\r': 'CR' }

/** The name of each line end of both texts. */
type Ends = Readonly<Record<'removed' | 'added', readonly string[]>>

/**
 * Returns the changed lines with some context, or nothing if the texts are equal. A line that
 * differs only in its line ending does not count as changed; a note describes such differences.
 */
export function differenceOf(before: string, after: string): DiffLine[] {
  if (before === after) return []
  const ends = { removed: endsIn(before), added: endsIn(after) }
  const from = before.replaceAll(LINE_END, '\n')
  const to = after.replaceAll(LINE_END, '\n')
  const change = `${endsText(ends.removed)} before, ${endsText(ends.added)} after`
  if (from === to) return [note(`The values differ only in their line ends: ${change}.`)]
  const isUniform = new Set([...ends.removed, ...ends.added]).size < 2
  if (isUniform) return changedLines(from, to, undefined)
  return [note(`The line ends are ${change}.`), ...changedLines(from, to, ends)]
}

function changedLines(before: string, after: string, ends: Ends | undefined): DiffLine[] {
  // Report a missing final line ending only if it is part of the change.
  const end = before.endsWith('\n') || after.endsWith('\n') ? '' : '\n'
  const ended = (text: string): string => text && text + end
  const options = { context: CONTEXT_LINES, maxEditLength: EDITS_MAX }
  const patch = structuredPatch('', '', ended(before), ended(after), '', '', options)
  if (!patch) {
    return [
      note('The values differ in too many lines to compare them.'),
      ...limited(allLines(before, 'removed'), LINES_MAX / 2),
      ...limited(allLines(after, 'added'), LINES_MAX / 2),
    ]
  }
  const lines = patch.hunks.flatMap((hunk) => linesOf(hunk, ends))
  return withWords(limited(lines, LINES_MAX))
}

function linesOf({ oldStart, newStart, lines }: StructuredPatchHunk, ends?: Ends): DiffLine[] {
  const next = { removed: oldStart - 1, added: newStart - 1 }
  const shown = lines.map((line): DiffLine => {
    const kind = KINDS[line.charAt(0)]
    const text = line.slice(1)
    if (kind === 'removed' || kind === 'added')
      return { kind, text, end: ends?.[kind][next[kind]++] }
    if (!kind) return note('The line above has no line end.')
    next.removed += 1
    next.added += 1
    return { kind, text }
  })
  return newStart > 1 ? [note(`From line ${newStart}:`), ...shown] : shown
}

/**
 * Marks the changed words. Pairs the first removed line of each change with its first added line,
 * and so on.
 */
function withWords(lines: readonly DiffLine[]): DiffLine[] {
  const marked = [...lines]
  let unpaired: number[] = []
  for (const [at, line] of lines.entries()) {
    if (line.kind === 'same') unpaired = []
    if (line.kind === 'removed') unpaired.push(at)
    const earlierAt = line.kind === 'added' ? (unpaired.shift() ?? -1) : -1
    const earlier = lines[earlierAt]
    const words = earlier && wordsOf(earlier.text, line.text)
    if (!words) continue
    marked[earlierAt] = { ...earlier, words: words.removed }
    marked[at] = { ...line, words: words.added }
  }
  return marked
}

/** Returns undefined for lines that have no word in common, or that differ too much. */
function wordsOf(before: string, after: string): Record<'removed' | 'added', Words[]> | undefined {
  if (before.length + after.length > WORDS_MAX_LENGTH) return undefined
  const parts = diffWordsWithSpace(before, after, { maxEditLength: WORD_EDITS_MAX })
  if (!parts?.some(({ added, removed, value }) => !added && !removed && value.trim() !== ''))
    return undefined
  const without = (other: 'added' | 'removed'): Words[] =>
    parts
      .filter((part) => !part[other])
      .map(({ value, added, removed }) => ({ text: value, isChanged: added || removed }))
  return { removed: without('added'), added: without('removed') }
}

function endsIn(text: string): string[] {
  return Array.from(text.matchAll(LINE_END), ([end]) => END_NAMES[end] ?? '')
}

/** Returns `CRLF`, or for mixed line ends `40 CRLF and 3 LF`. */
function endsText(ends: readonly string[]): string {
  const names = [...new Set(ends)]
  if (names.length < 2) return names[0] ?? 'none'
  return names.map((name) => `${ends.filter((end) => end === name).length} ${name}`).join(' and ')
}

function allLines(text: string, kind: DiffLine['kind']): DiffLine[] {
  return text === '' ? [] : text.split('\n').map((line) => ({ kind, text: line }))
}

function limited(lines: DiffLine[], max: number): DiffLine[] {
  if (lines.length <= max) return lines
  return [...lines.slice(0, max), note(`Lines that are not shown: ${lines.length - max}.`)]
}

function note(text: string): DiffLine {
  return { kind: 'note', text }
}
