/**
 * The lines that differ between two texts.
 *
 * @module
 */

import { structuredPatch } from 'diff'

export interface DiffLine {
  /** A `note` says where the next lines are, or what is omitted. */
  readonly kind: 'same' | 'added' | 'removed' | 'note'
  readonly text: string
}

const CONTEXT_LINES = 3
/** The search takes a time that grows with the square of this. */
const EDITS_MAX = 1_000
const LINES_MAX = 2_000
const KINDS: Readonly<Record<string, DiffLine['kind']>> = {
  ' ': 'same',
  '+': 'added',
  '-': 'removed',
}

/** Returns the changed lines with some around them; none for equal texts. */
export function differenceOf(before: string, after: string): DiffLine[] {
  // A missing line end is worth a note only if it is part of the change.
  const end = before.endsWith('\n') || after.endsWith('\n') ? '' : '\n'
  const ended = (text: string): string => text && text + end
  const options = { context: CONTEXT_LINES, maxEditLength: EDITS_MAX }
  const patch = structuredPatch('', '', ended(before), ended(after), '', '', options)
  if (!patch) {
    return [
      note('The values differ in too many lines to compare them.'),
      ...limited(diffLines(before, 'removed'), LINES_MAX / 2),
      ...limited(diffLines(after, 'added'), LINES_MAX / 2),
    ]
  }
  const lines = patch.hunks.flatMap(({ newStart, lines: marked }) => [
    ...(newStart > 1 ? [note(`From line ${newStart}:`)] : []),
    ...marked.map((line): DiffLine => {
      const kind = KINDS[line.charAt(0)]
      return kind ? { kind, text: line.slice(1) } : note('The line above has no line end.')
    }),
  ])
  return limited(lines, LINES_MAX)
}

function diffLines(text: string, kind: DiffLine['kind']): DiffLine[] {
  return text === '' ? [] : text.split('\n').map((line) => ({ kind, text: line }))
}

function limited(lines: DiffLine[], max: number): DiffLine[] {
  if (lines.length <= max) return lines
  return [...lines.slice(0, max), note(`Lines that are not shown: ${lines.length - max}.`)]
}

function note(text: string): DiffLine {
  return { kind: 'note', text }
}
