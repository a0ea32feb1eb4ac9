/**
 * Checks the arguments of SDK calls, so that a typo does not go unnoticed in JavaScript, and so
 * that the error names the argument instead of a field of the HTTP API.
 *
 * @module
 */

import { invalidArgument, isName, NAME_MAX_LENGTH } from '@rollcall/protocol'
import { unknownOption, type OptionCheck } from '../options/unknown-options.ts'

/**
 * Throws `invalid_argument` for an unknown option, and suggests the name that was probably meant.
 * `call` names the function.
 */
export function checkOptions(call: string, options: object, { names }: OptionCheck['known']): void {
  for (const name of Object.keys(options)) {
    if (!names.includes(name)) throw invalidArgument(unknownOption(call, name, names))
  }
}

export function checkNames(service: string, id: string | undefined): void {
  checkName('service name', service)
  if (id !== undefined) checkName('id', id)
}

/** Throws `invalid_argument` for an invalid name. `what` is the kind of name, such as "id". */
export function checkName(what: string, name: unknown): void {
  if (typeof name === 'string' && isName(name)) return
  throw invalidArgument(
    `${JSON.stringify(name)} is not a valid ${what}. Use 1 to ${NAME_MAX_LENGTH} letters, digits and the characters . _ : / -`,
  )
}
