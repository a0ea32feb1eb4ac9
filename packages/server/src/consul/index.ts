/**
 * Consul's model of agents, nodes, checks and sessions. `DESIGN.md` describes it.
 *
 * @module
 */

export type { CatalogEntry } from './catalog-writer.ts'
export { ConsulModel, type ConsulCalls } from './consul-model.ts'
export type { ServiceFacts, WantedCheck } from './definition.ts'
export { TRUST_PROXY, UNIQUE_IDS } from './ids.ts'
export {
  isMadeByAgent,
  MAINTENANCE_CHECK,
  maintenanceOf,
  NODE_CHECKS,
  type MaintenanceKey,
} from './maintenance.ts'
export { checksOfNode } from './node-checks.ts'
export { nodeFieldsOf, nodeOfAgent, takenOver, type NodeFields } from './node-record.ts'
export type { Registrar, ServiceRegistration } from './registrar.ts'
export type { IndexedRegistration } from './registration-index.ts'
export {
  hasRegistration,
  isNode,
  NODE_ID,
  PROXY,
  registrationIn,
  secondFamilyOf,
  selfRegistrationOf,
  type Agent,
  type KeptCheck,
  type Registration,
} from './registration.ts'
export type { Resolver } from './resolver.ts'
export type { IgnoredParts } from './ignored-deregistrations.ts'
