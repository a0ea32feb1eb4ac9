/**
 * The options of `connect()` that are the same in Node.js and in browsers.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { Where } from '../http/paths.ts'
import { checkOptions } from './check-options.ts'

export interface CommonConnectOptions extends Where {
  readonly server?: string | readonly string[]
  /** Required if the registry has a token. */
  readonly token?: string
  /** The service of this program in the lists of consumers. Default: those that it registers. */
  readonly consumer?: string
  /** How long a call waits for an answer, default 10 s. */
  readonly timeoutMs?: number
  /** `pick()` also uses other zones while less than this share of the own zone is usable, default 0.5. */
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

/** Throws `invalid_argument` for an unknown option or a wrong number. */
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
