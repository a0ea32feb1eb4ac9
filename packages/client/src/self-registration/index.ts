/**
 * What `connect()` and `rollcall register` share to register a program of this machine: they find its
 * address, choose its id, and keep that id. Not part of the SDK.
 *
 * @module
 */

export { thisHost, type Host, type Probe } from './host.ts'
export type { IdClaim, IdClaimOptions } from './id-claim.ts'
export { IdClaims } from './id-claims.ts'
export { idsWithPort, withOwnMetadata } from './defaults.ts'
export { endpointOf, type OwnPort } from './own-port.ts'
export { registerPersistent } from './persistent.ts'
export { checkNames } from '../registry/check-options.ts'
