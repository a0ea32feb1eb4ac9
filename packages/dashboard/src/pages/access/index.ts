/**
 * The pages of principals and of the audit log. Few users open them, so they are loaded on demand.
 *
 * @module
 */

export { AuditPage } from './audit.tsx'
export { PrincipalPage } from './principal.tsx'
export { PrincipalsPage } from './principals.tsx'
