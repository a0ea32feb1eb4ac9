import type { Config } from '../config/index.ts'
import type { StatusExpiry } from '../instances/index.ts'

/** The default of Nacos' `nacos.naming.clean.expired-metadata.expired-time`. */
const EXPIRY_MS = 60_000

/** Returns when the `enabled` value that a Nacos update has set expires after its instance ends. */
export function nacosExpiryOf(config: Pick<Config, 'nacosUpdatesExpire'>): StatusExpiry {
  return {
    protocol: 'nacos',
    afterMs: EXPIRY_MS,
    isApplied: config.nacosUpdatesExpire,
    option: 'nacosUpdatesExpire',
  }
}
