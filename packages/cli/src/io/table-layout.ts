/**
 * Lays out a table, in time that is linear in its size.
 *
 * A table that is wider than the terminal gives up, in this order: columns without any value, the
 * middle of long texts, and the columns on the right. Numbers and times are never shortened, and
 * sentences in the last column continue on the next line.
 *
 * @module
 */

interface Column {
  /** The heading, then a cell for each row. */
  readonly cells: readonly string[]
  readonly width: number
  readonly minWidth: number
  readonly wraps: boolean
}

const GAP = 2
/** In a pipe, one huge cell must not pad all other rows to its size. */
const PADDED_MAX_WIDTH = 256
const SHORTENED_MIN_WIDTH = 16
const WRAPPED_MIN_WIDTH = 24
const NUMBER_OR_TIME = /^[\d :TZ-]{0,20}$/
const SEE_ALL = 'To see everything, add "| cat".'

/** The first row has the headings. Without `maxWidth`, each row is one line with all of its text. */
export function layOut(rows: readonly (readonly string[])[], maxWidth?: number): string[] {
  const all = (rows[0] ?? []).map((_, at) => columnOf(rows, at))
  if (maxWidth === undefined || totalWidth(all, Infinity) <= maxWidth) {
    const padded = all.map(({ width }) => Math.min(width, maxWidth ?? PADDED_MAX_WIDTH))
    return rows.map((cells) => lineOf(cells, padded))
  }
  const filled = all.filter(({ cells }, at) => at === 0 || cells.slice(1).some(hasValue))
  const shown = [...filled]
  while (shown.length > 1 && totalWidth(shown, 0) > maxWidth) shown.pop()
  let cap = maxWidth
  while (cap > 0 && totalWidth(shown, cap) > maxWidth) cap -= 1
  const widths = shown.map((column) => Math.min(cappedWidth(column, cap), maxWidth))
  const isShortened = shown.some(({ width, wraps }, at) => !wraps && width > (widths[at] ?? 0))
  const omitted = filled.slice(shown.length).map(({ cells }) => cells[0])
  const notes = [
    ...(omitted.length > 0 ? [`No room for ${omitted.join(', ')}.`] : []),
    ...(omitted.length > 0 || isShortened ? [SEE_ALL] : []),
  ]
  return [
    ...rows.flatMap((_, row) => fittedLines(shown, row, widths)),
    ...wrapped(notes.join(' '), maxWidth),
  ]
}

function columnOf(rows: readonly (readonly string[])[], at: number): Column {
  const cells = rows.map((row) => row[at] ?? '')
  const [heading = '', ...values] = cells
  const width = cells.reduce((most, cell) => Math.max(most, textWidth(cell)), 0)
  const isLast = at === (rows[0]?.length ?? 0) - 1
  const wraps = isLast && values.some((value) => value.includes(' '))
  const isExact = values.every((value) => NUMBER_OR_TIME.test(value))
  const least = Math.max(wraps ? WRAPPED_MIN_WIDTH : SHORTENED_MIN_WIDTH, heading.length)
  return { cells, width, minWidth: isExact ? width : Math.min(width, least), wraps }
}

function hasValue(cell: string): boolean {
  return cell !== '' && cell !== '-'
}

function cappedWidth({ width, minWidth }: Column, cap: number): number {
  return Math.max(minWidth, Math.min(width, cap))
}

function totalWidth(columns: readonly Column[], cap: number): number {
  return columns.reduce((sum, column) => sum + cappedWidth(column, cap) + GAP, -GAP)
}

function fittedLines(columns: readonly Column[], row: number, widths: readonly number[]): string[] {
  const parts = columns.map(({ cells, wraps }, at) => {
    const cell = cells[row] ?? ''
    const width = widths[at] ?? 0
    return wraps && textWidth(cell) > width ? wrapped(cell, width) : [shortened(cell, width)]
  })
  return (parts.at(-1) ?? []).map((_, line) => {
    const cells = parts.map((lines) => lines[line] ?? '')
    return lineOf(cells, widths)
  })
}

function lineOf(cells: readonly string[], widths: readonly number[]): string {
  const padded = cells.map((cell, at) => {
    return cell + ' '.repeat(Math.max((widths[at] ?? 0) - textWidth(cell), 0) + GAP)
  })
  return padded.join('').trimEnd()
}

const ASCII = /^[ -~]*$/
/** A flag, or a character with its accents and its skin tone. `Intl.Segmenter` is too slow for long tables. */
const CHARACTER = /\p{Regional_Indicator}{2}|.[\p{Mn}\p{Me}\p{Cf}\p{Emoji_Modifier}]*/gsu
const WITHOUT_WIDTH = /^[\p{Mn}\p{Me}\p{Cf}\u1160-\u11FF]/u
/** Emoji, and the wide and fullwidth blocks of Chinese, Japanese and Korean. */
const WIDE =
  /^(?:\p{Emoji_Presentation}|\p{Emoji}\uFE0F|[\u1100-\u115F\u2E80-\u303E\u3041-\uA4CF\uA960-\uA97F\uAC00-\uD7A3\uF900-\uFAFF\uFE10-\uFE19\uFE30-\uFE6F\uFF01-\uFF60\uFFE0-\uFFE6\u{1B000}-\u{1B2FF}\u{20000}-\u{3FFFD}])/u

/** Returns how many columns of a terminal a text takes. */
export function textWidth(text: string): number {
  if (ASCII.test(text)) return text.length
  return charactersOf(text).reduce((sum, character) => sum + characterWidth(character), 0)
}

/** Replaces the middle of a text with `…`, since keys, ids and addresses often differ only at their end. */
function shortened(text: string, width: number): string {
  if (textWidth(text) <= width) return text
  const characters = charactersOf(text)
  const start = fitting(characters, Math.floor(width / 2)).join('')
  const end = fitting(characters.reverse(), width - 1 - textWidth(start))
  return `${start}…${end.reverse().join('')}`
}

/** Breaks a text into lines, at spaces where that is possible. */
function wrapped(text: string, width: number): string[] {
  const characters = charactersOf(text)
  const lines: string[] = []
  for (let at = 0; at < characters.length;) {
    const fitted = fitting(characters.slice(at, at + width), width).length
    const space = characters.slice(at, at + fitted + 1).lastIndexOf(' ')
    const isBetweenWords = space > 0 && at + fitted < characters.length
    const count = isBetweenWords ? space : Math.max(fitted, 1)
    lines.push(characters.slice(at, at + count).join(''))
    at += isBetweenWords ? count + 1 : count
  }
  return lines
}

function fitting(characters: readonly string[], width: number): string[] {
  let left = width
  const end = characters.findIndex((character) => (left -= characterWidth(character)) < 0)
  return characters.slice(0, end === -1 ? undefined : end)
}

function charactersOf(text: string): string[] {
  return text.match(CHARACTER) ?? []
}

function characterWidth(character: string): number {
  if (character.length === 1 && character <= '~') return 1
  if (WITHOUT_WIDTH.test(character)) return 0
  return WIDE.test(character) ? 2 : 1
}
