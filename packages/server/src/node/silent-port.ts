/**
 * Finds out whether the port of a registered instance has stopped accepting connections.
 *
 * @module
 */

import type { Prober } from '@rollcall/checks'
import type { IgnoredParts } from '../consul/index.ts'
import type { CallRule } from '../security/index.ts'

const TIMEOUT_MS = 2_000

/**
 * Returns a test of whether a port has stopped accepting connections. The call rule applies as for
 * a health check. If the rule forbids calling the port, the test returns false.
 */
export function silentPortTest(
  prober: Pick<Prober, 'probe'>,
  rule: () => CallRule,
): IgnoredParts['isSilent'] {
  return async ({ host, port, from }) => {
    const cause = { request: 'registration', origin: rule().originOf(from) } as const
    if (port === 0 || rule().refusal(cause, host, port) !== undefined) return false
    const subject = { kind: 'tcp', host, port, isTls: false, path: '' } as const
    const problem = await prober.probe({ subject, timeoutMs: TIMEOUT_MS })
    return problem !== undefined && problem.isOwnFault !== true
  }
}
