/**
 * Asks the issuers of an access file once, for commands that run without a node.
 *
 * @module
 */

import { hasCode, RegistryError } from '@rollcall/protocol'
import { silentLog, start, systemClock } from '@rollcall/runtime'
import { bearerOf, type AccessList, type Bearer } from '../../security/index.ts'
import { Issuers } from './issuers.ts'

/** Returns what `doctor` would report on a node with this file. */
export function issuerRisksOf(path: string, list: AccessList): Promise<string[]> {
  return withIssuers(path, list, async (issuers) => {
    await issuers.settled()
    return issuers.risks
  })
}

/** Identifies the sender of a token as a node with this file would, and rejects as that node would. */
export function bearerOfToken(path: string, list: AccessList, token: string): Promise<Bearer> {
  return withIssuers(path, list, async (issuers) => {
    const { issuer, claims } = await issuers.verify(token, '').catch((error: unknown) => {
      if (!hasCode(error, 'unavailable')) throw error
      throw new RegistryError('unavailable', issuers.risks.join(' '), { cause: error })
    })
    return bearerOf(list, issuer, claims)
  })
}

async function withIssuers<T>(
  path: string,
  current: AccessList,
  use: (issuers: Issuers) => Promise<T>,
): Promise<T> {
  const access = { current, onChange: () => {} }
  const rest = { folder: undefined, clock: systemClock, log: silentLog }
  const issuers = new Issuers({ access, config: { access: path }, ...rest })
  await using _running = start(issuers)
  return await use(issuers)
}
