/**
 * Finds text in the values of keys, ignoring case.
 *
 * @module
 */

import { bufferOf, type PackedValue } from '../view/packed-value.ts'

export interface FoundLine {
  /** Counted from 1. */
  readonly line: number
  readonly text: string
}

const LINES_MAX = 5
/** The characters of a line that are kept on each side of the match. */
const AROUND = 80

/** Returns the first lines of a value that contain `wanted`. */
export function linesWith(value: PackedValue, wanted: string): FoundLine[] {
  const needle = fold(wanted)
  const found: FoundLine[] = []
  const whole = bufferOf(value).toString()
  if (!fold(whole).includes(needle)) return found
  const text = whole.replaceAll(/\r\n?/g, '\n')
  const folded = fold(text)
  let at = folded.indexOf(needle)
  for (let [line, start] = [1, 0]; at >= 0 && found.length < LINES_MAX; line += 1) {
    const next = text.indexOf('\n', start)
    const end = next < 0 ? text.length : next
    if (at <= end) {
      const from = Math.max(start, at - AROUND)
      const to = Math.min(end, at + needle.length + AROUND)
      const shown = text
        .slice(from, to)
        .trim()
        .replaceAll(/\p{Surrogate}/gu, '')
      found.push({ line, text: `${from > start ? '…' : ''}${shown}${to < end ? '…' : ''}` })
      at = folded.indexOf(needle, end + 1)
    }
    start = end + 1
  }
  return found
}

/**
 * Lowercases text without shifting positions. `İ` is the only character whose lowercase form is
 * longer. `ς` is the form of `σ` at the end of a word.
 */
function fold(text: string): string {
  return text.replaceAll('İ', 'i').toLowerCase().replaceAll('ς', 'σ')
}
