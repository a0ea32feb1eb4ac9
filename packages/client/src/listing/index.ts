/**
 * What `connect()` and `rollcall register` share to keep a running program listed. Not part of the
 * SDK.
 *
 * @module
 */

export { machineToName, thisHost, type Host, type Probe } from './host.ts'
export type { Listing, ListingOptions } from './listing.ts'
export { Listings } from './listings.ts'
export { withOwnMetadata } from './own-metadata.ts'
export { OwnPort } from './own-port.ts'
export { registerPersistent } from './persistent.ts'
export { checkName } from '../registry/check-options.ts'
export { idsWithPort } from './ids.ts'
