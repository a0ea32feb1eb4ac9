/**
 * Parses whole numbers in options and arguments, such as revisions and lease ids.
 *
 * @module
 */

import { Option } from 'commander'
import { invalidArgument } from '@rollcall/protocol'

/** Returns a parser for an option that is a whole number, 0 or more. */
export function wholeNumber(what: string): (text: string) => number {
  return (text) => {
    const number = /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN
    if (Number.isSafeInteger(number)) return number
    throw invalidArgument(`${what} must be a whole number, not "${text}".`)
  }
}

export function leaseId(text: string): number {
  const id = wholeNumber('The id of a lease')(text)
  if (id > 0) return id
  throw invalidArgument('The id of a lease must be greater than 0.')
}

/** Creates an option that takes a whole number. `flags` is, for example, `--limit <N>`. */
export function numberOption(flags: string, description: string): Option {
  return new Option(flags, description).argParser(wholeNumber(flags.replace(/ .*/, '')))
}

/** Creates `--if-revision`. Its description is "only if", followed by `what`. */
export function ifRevisionOption(what: string): Option {
  return numberOption('--if-revision <REVISION>', `only if ${what}`)
}
