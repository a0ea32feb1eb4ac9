/**
 * Checks the arguments of the SDK, so that a typing error does not pass unnoticed in JavaScript, and
 * that its message names the argument instead of a field of the HTTP API.
 *
 * @module
 */

import { NAME_MAX_LENGTH, invalidArgument, isName } from '@rollcall/protocol'

/** Throws `invalid_argument` with the name that was probably meant. `call` names the function. */
export function checkOptions(call: string, options: object, known: readonly string[]): void {
  for (const name of Object.keys(options)) {
    if (known.includes(name)) continue
    const meant = closest(name, known)
    const hint = meant === undefined ? `It has: ${known.join(', ')}.` : `Did you mean "${meant}"?`
    throw invalidArgument(`${call} has no option "${name}". ${hint}`)
  }
}

/** `what` says what the name belongs to. */
export function checkName(what: string, name: unknown): void {
  if (typeof name === 'string' && isName(name)) return
  throw invalidArgument(
    `${JSON.stringify(name)} is not a valid ${what}. Use 1 to ${NAME_MAX_LENGTH} letters, digits and the characters . _ : / -`,
  )
}

/**
 * Returns the most similar name, if at most half of its letters differ. The first letter is rarely
 * wrong.
 */
function closest(name: string, known: readonly string[]): string | undefined {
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
