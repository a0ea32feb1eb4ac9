/**
 * The argument of `connect()`, in Node.js and in browsers.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { Where } from '../http/paths.ts'
import { only, type KnownOf, type OptionCheck } from '../options/unknown-options.ts'
import { checkOptions } from './check-options.ts'

export type ServerList = string | URL | readonly (string | URL)[]

/** The options of `connect()` that are the same in Node.js and in browsers. */
export interface CommonConnectOptions extends Where {
  readonly server?: ServerList
  /** Required if the registry has a token. */
  readonly token?: string
  /**
   * The service name under which nodes list this program as a consumer. Default: the services that
   * the program registers.
   */
  readonly consumer?: string
  /** Set this in a tool that only displays or copies data, so that it is not listed as a consumer. */
  readonly observer?: boolean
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

export const COMMON_CONNECT_OPTIONS: KnownOf<CommonConnectOptions> = only(
  'server',
  'token',
  'env',
  'zone',
  'consumer',
  'observer',
  'spillBelow',
  'timeoutMs',
  'log',
)

/**
 * Returns the options that an argument of `connect()` stands for. Throws `invalid_argument` for an
 * unknown option or an invalid number.
 */
export function connectOptionsOf<Options extends CommonConnectOptions>(
  given: Options | ServerList,
  known: OptionCheck['known'],
): Options {
  if (isServerList(given)) return { server: given } as Options
  checkOptions('connect()', given, known)
  checkNumbers(given)
  return given
}

function isServerList(given: unknown): given is ServerList {
  // A URL may belong to another realm, as under Jest.
  const isUrl = Object.prototype.toString.call(given) === '[object URL]'
  return isUrl || typeof given === 'string' || Array.isArray(given)
}

function checkNumbers({ timeoutMs, spillBelow = 0 }: CommonConnectOptions): void {
  if (!(spillBelow >= 0 && spillBelow <= 1)) {
    throw invalidArgument(
      `"spillBelow" must be a share from 0 to 1, not ${JSON.stringify(spillBelow)}.`,
    )
  }
  if (timeoutMs === undefined || (Number.isFinite(timeoutMs) && timeoutMs > 0)) return
  throw invalidArgument(`"timeoutMs" must be a positive number, not ${JSON.stringify(timeoutMs)}.`)
}
