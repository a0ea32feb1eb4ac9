/**
 * Measures and cuts text in the columns of a terminal. The text contains no control characters.
 *
 * @module
 */

const ASCII = /^[ -~]*$/
/** A flag, or a character with its accents and its skin tone. `Intl.Segmenter` is too slow for long tables. */
const CHARACTER = /\p{Regional_Indicator}{2}|.[\p{Mn}\p{Me}\p{Cf}\p{Emoji_Modifier}]*/gsu
const WITHOUT_WIDTH = /^[\p{Mn}\p{Me}\p{Cf}\u1160-\u11FF]/u
/** Emoji, and the wide and fullwidth blocks of Chinese, Japanese and Korean. */
const WIDE =
  /^(?:\p{Emoji_Presentation}|\p{Emoji}\uFE0F|[\u1100-\u115F\u2E80-\u303E\u3041-\uA4CF\uA960-\uA97F\uAC00-\uD7A3\uF900-\uFAFF\uFE10-\uFE19\uFE30-\uFE6F\uFF01-\uFF60\uFFE0-\uFFE6\u{1B000}-\u{1B2FF}\u{20000}-\u{3FFFD}])/u

export function textWidth(text: string): number {
  if (ASCII.test(text)) return text.length
  return charactersOf(text).reduce((sum, character) => sum + characterWidth(character), 0)
}

/** Replaces the middle of a text with `…`, since keys, ids and addresses often differ only at their end. */
export function shortened(text: string, width: number): string {
  if (textWidth(text) <= width) return text
  const characters = charactersOf(text)
  const start = fitting(characters, Math.floor(width / 2)).join('')
  const end = fitting(characters.reverse(), width - 1 - textWidth(start))
  return `${start}…${end.reverse().join('')}`
}

/** Breaks a text into lines, at spaces where that is possible. */
export function wrapped(text: string, width: number): string[] {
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
