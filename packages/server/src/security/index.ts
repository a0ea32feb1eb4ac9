/**
 * Decides which requests a node accepts, and at which addresses it may listen. Pure.
 *
 * @module
 */

export { indexAccess, parseAccessFile, type AccessContent } from './access-file.ts'
export { hashToken, type AccessList, type OwnedToken, type Principal } from './access-list.ts'
export { dateWords, idOfToken, stateOfToken, type StaticToken } from './static-tokens.ts'
export { TokenUses, type TokenNote } from './token-uses.ts'
export { bearerOf, isPrintable, namesIn, type Bearer } from './bearer.ts'
export { claimRuleText } from './claims.ts'
export { isProtectedUrl, type Issuer, type SignIn } from './issuer-entries.ts'
export { IssuedTokens, Unverified, type Verified } from './issued-tokens.ts'
export { describeNeed } from './describe-need.ts'
export { isOverLimit, overLimit, type Excess, type PrincipalLimits } from './principal-limits.ts'
export type { Need, Rights } from './rights.ts'
export { createAuthorize, NACOS_PROBES, type Authorize, type Credentials } from './authorize.ts'
export { createBrowserRule, isFromBrowser, type AdmitBrowser } from './browser-rule.ts'
export { CALLERS, ownerOf, principalsOf, type Caller } from './caller.ts'
export { isLongSecret, issueCertificate, type NodeCertificate } from './certificate.ts'
export { endOfChain, isIssuedBy, namesOf } from './client-certificate.ts'
export {
  NODE_PROTOCOL,
  TLS_REASONS,
  tlsBetweenNodes,
  tlsFailureOf,
  tlsReasonOf,
  tlsToNode,
  type TlsFailure,
} from './tls.ts'
export { digestOf } from './rights.ts'
export { parseTlsFiles, type TlsFiles } from './tls-files.ts'
export {
  assertSafeToListen,
  hostOf,
  mayAdmitPeers,
  reachableHostOf,
  usesTls,
} from './listen-rule.ts'
export {
  attributionOf,
  Audit,
  isChange,
  isRefusal,
  unlessRefused,
  type AuditEvent,
  type AuditSubject,
  type AuditWriter,
} from './audit.ts'
export { AUDIT_DEFAULT_LIMIT, type AuditPlace, type AuditSearch, type FoundLine } from './audit.ts'
export {
  CallRule,
  directAddress,
  isLoopbackIp,
  type CallOrigin,
  type CallSettings,
} from './call-rule.ts'
export { createAuthority, issueWith } from './own-authority.ts'
export { faultOf, hostsOf, lackedBy } from './tls-renewal.ts'
