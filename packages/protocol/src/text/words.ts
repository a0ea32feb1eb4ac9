/**
 * Words for messages: plurals, capitals, escapes, and the name that a user may have meant.
 *
 * @module
 */

const SHOWN_MAX_LENGTH = 60

/** Returns `1 key` or `1500 keys`. */
export function countText(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** As `countText`, with separators in the number: `1,500 keys`. */
export function groupedCountText(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`
}

export function shortened(text: string): string {
  return text.length > SHOWN_MAX_LENGTH ? `${text.slice(0, SHOWN_MAX_LENGTH)}…` : text
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/**
 * Returns the most similar name, if at most half of its letters differ. In a tie, prefers a name
 * with the same first letter, which is rarely mistyped.
 */
export function closest(name: string, known: readonly string[]): string | undefined {
  const startsAlike = ({ each }: { readonly each: string }) => Number(each[0] === name[0])
  const [best] = known
    .map((each) => ({ each, edits: editsBetween(name.toLowerCase(), each.toLowerCase()) }))
    .filter(({ each, edits }) => edits <= each.length / 2)
    .sort((left, right) => left.edits - right.edits || startsAlike(right) - startsAlike(left))
  return best?.each
}

/** How many letters have to be added, removed or replaced to turn one text into the other. */
function editsBetween(left: string, right: string): number {
  let above = Array.from({ length: right.length + 1 }, (_, at) => at)
  for (let row = 0; row < left.length; row += 1) {
    const current = [row + 1]
    for (let column = 1; column <= right.length; column += 1) {
      const replaced = (above[column - 1] ?? 0) + Number(left[row] !== right[column - 1])
      const added = Math.min(above[column] ?? 0, current[column - 1] ?? 0) + 1
      current.push(Math.min(replaced, added))
    }
    above = current
  }
  return above[right.length] ?? 0
}

/** Returns the escape of JSON for one UTF-16 code unit, such as `\u001b`. */
export function unicodeEscape(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
}
