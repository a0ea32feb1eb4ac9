/**
 * What `connect()` and `rollcall register` share to register a program of this machine: they find its
 * address, choose its id, and keep that id. Not part of the SDK.
 *
 * @module
 */

export { thisHost, type Host, type Probe } from './host.ts'
export type { IdClaim, IdClaimOptions } from './id-claim.ts'
export { IdClaims } from './id-claims.ts'
export { withOwnMetadata } from './own-metadata.ts'
export { endpointOf, type OwnPort } from './own-port.ts'
export { registerPersistent } from './persistent.ts'
export { checkNames } from '../registry/check-options.ts'
export { idsWithPort } from './ids.ts'
