/**
 * Checks the arguments of SDK calls, so that a typo does not go unnoticed in JavaScript, and so
 * that the error names the argument instead of a field of the HTTP API.
 *
 * @module
 */

import { closest, invalidArgument, isName, NAME_MAX_LENGTH } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { Where } from '../http/paths.ts'

/**
 * Throws `invalid_argument` for an unknown option, and suggests the name that was probably meant.
 * `call` names the function.
 */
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

/** Throws `invalid_argument` for an invalid name. `what` is the kind of name, such as "id". */
export function checkName(what: string, name: unknown): void {
  if (typeof name === 'string' && isName(name)) return
  throw invalidArgument(
    `${JSON.stringify(name)} is not a valid ${what}. Use 1 to ${NAME_MAX_LENGTH} letters, digits and the characters . _ : / -`,
  )
}

/** The options of `connect()` that are the same in Node.js and in browsers. */
export interface CommonConnectOptions extends Where {
  readonly server?: string | readonly string[]
  /** Required if the registry has a token. */
  readonly token?: string
  /**
   * The service name under which nodes list this program as a consumer. Default: the services that
   * the program registers.
   */
  readonly consumer?: string
  /** How long a call waits for an answer, default 10 s. */
  readonly timeoutMs?: number
  /**
   * If less than this share of the instances in the caller's zone is usable, `pick()` also uses
   * other zones. Default: 0.5.
   */
  readonly spillBelow?: number
  /** Default: warnings and errors on stderr, or in the console of the browser. */
  readonly log?: Logger
}

const OPTIONS = [
  'server',
  'token',
  'env',
  'zone',
  'consumer',
  'spillBelow',
  'timeoutMs',
  'log',
] as const satisfies readonly (keyof CommonConnectOptions)[]

/** Throws `invalid_argument` for an unknown option or an invalid number. */
export function checkConnectOptions(
  options: CommonConnectOptions,
  ofPlatform: readonly string[] = [],
): void {
  checkOptions('connect()', options, [...OPTIONS, ...ofPlatform])
  const { timeoutMs, spillBelow = 0 } = options
  if (!(spillBelow >= 0 && spillBelow <= 1)) {
    throw invalidArgument(
      `"spillBelow" must be a share from 0 to 1, not ${JSON.stringify(spillBelow)}.`,
    )
  }
  if (timeoutMs === undefined || (Number.isFinite(timeoutMs) && timeoutMs > 0)) return
  throw invalidArgument(`"timeoutMs" must be a positive number, not ${JSON.stringify(timeoutMs)}.`)
}
