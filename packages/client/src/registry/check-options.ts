/**
 * Checks the arguments of the SDK, so that a typing error does not pass unnoticed in JavaScript, and
 * that its message names the argument instead of a field of the HTTP API.
 *
 * @module
 */

import { NAME_MAX_LENGTH, closest, invalidArgument, isName } from '@rollcall/protocol'

/** Throws `invalid_argument` with the name that was probably meant. `call` names the function. */
export function checkOptions(call: string, options: object, known: readonly string[]): void {
  for (const name of Object.keys(options)) {
    if (!known.includes(name)) throw invalidArgument(unknownOption(call, name, known))
  }
}

export function unknownOption(call: string, name: string, known: readonly string[]): string {
  const meant = closest(name, known)
  const hint = meant === undefined ? `It has: ${known.join(', ')}.` : `Did you mean "${meant}"?`
  return `${call} has no option "${name}". ${hint}`
}

export function checkNames(service: string, id: string | undefined): void {
  checkName('service name', service)
  if (id !== undefined) checkName('id', id)
}

/** `what` says what the name belongs to. */
export function checkName(what: string, name: unknown): void {
  if (typeof name === 'string' && isName(name)) return
  throw invalidArgument(
    `${JSON.stringify(name)} is not a valid ${what}. Use 1 to ${NAME_MAX_LENGTH} letters, digits and the characters . _ : / -`,
  )
}
