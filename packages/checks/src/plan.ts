/**
 * Completes a check with its defaults and its endpoint. No I/O.
 *
 * @module
 */

import { CHECK_DEFAULTS, endpointOf, type Check, type Endpoint } from '@rollcall/protocol'

export interface CheckTiming {
  readonly intervalMs: number
  readonly timeoutMs: number
  readonly failures: number
  readonly successes: number
}

/**
 * A check that passes if a program exits with 0. Only local files can define it; the API cannot.
 */
export interface CommandCheck extends Partial<CheckTiming> {
  readonly target?: never
  /** The program and its arguments. They are not interpreted by a shell. */
  readonly command: readonly [string, ...string[]]
  /** The name that follows "the command" in a status reason. Default: the program's file name. */
  readonly label?: string
  /** Added to the environment of this process. */
  readonly variables?: Readonly<Record<string, string>>
}

/** How an HTTP check differs from a plain `GET`. Its texts must be valid in a request. */
export interface HttpOptions {
  readonly method?: string
  /** Names and values. They may be secret. */
  readonly headers?: readonly (readonly [string, string])[]
  readonly body?: string
  /** The status that is a warning instead of a failure. */
  readonly warningStatus?: number
  readonly followsRedirects?: boolean
}

export interface NetworkSubject extends Endpoint {
  readonly http?: HttpOptions | undefined
  /** Replaces `host` in the request and for the certificate. */
  readonly name?: string | undefined
  readonly skipVerify?: boolean | undefined
}

export interface CommandSubject extends Pick<CommandCheck, 'command' | 'label' | 'variables'> {
  readonly kind: 'command'
}

export interface PlannedCheck extends CheckTiming {
  readonly subject: NetworkSubject | CommandSubject
}

/**
 * Completes a check with its defaults. `address` is the instance's first address. Throws
 * `invalid_argument`.
 */
export function planCheck(
  check: (Check & Pick<NetworkSubject, 'http'>) | CommandCheck,
  address: string | undefined,
): PlannedCheck {
  return {
    subject:
      check.target === undefined
        ? { kind: 'command', ...check }
        : {
            ...endpointOf(check.target, address),
            name: check.host,
            skipVerify: check.skipVerify,
            http: check.http,
          },
    intervalMs: check.intervalMs ?? CHECK_DEFAULTS.intervalMs,
    timeoutMs: check.timeoutMs ?? CHECK_DEFAULTS.timeoutMs,
    failures: check.failures ?? CHECK_DEFAULTS.failures,
    successes: check.successes ?? CHECK_DEFAULTS.successes,
  }
}
