/**
 * Decides which requests a node accepts, and at which addresses it may listen. Pure.
 *
 * @module
 */

export type { Need } from '@rollcall/protocol'
export { indexAccess, parseAccessFile, type AccessContent } from './file/access-file.ts'
export { hashToken, type AccessList, type OwnedToken, type Principal } from './file/access-list.ts'
export { isProtectedUrl, type Issuer, type SignIn } from './file/issuer-entries.ts'
export {
  isOverLimit,
  overLimit,
  type Excess,
  type PrincipalLimits,
} from './file/principal-limits.ts'
export { dateWords, idOfToken, stateOfToken, type StaticToken } from './file/static-tokens.ts'
export {
  attributionOf,
  Audit,
  isChange,
  isRefusal,
  unlessRefused,
  AUDIT_DEFAULT_LIMIT,
  type AuditEvent,
  type AuditSubject,
  type AuditWriter,
  type AuditPlace,
  type AuditSearch,
  type FoundLine,
} from './audit.ts'
export {
  createAuthorize,
  lacksCredentials,
  NACOS_PAGES,
  NACOS_PROBES,
  type Authorize,
  type Credentials,
} from './authorize.ts'
export { bearerOf, isPrintable, subjectNamesOf, type Bearer } from './bearers/bearer.ts'
export { claimRuleText } from './bearers/claims.ts'
export { IssuedTokens, UnverifiedTokenError, type VerifiedToken } from './bearers/issued-tokens.ts'
export { createBrowserRule, isFromBrowser, type AdmitBrowser } from './browser-rule.ts'
export {
  CallRule,
  directAddress,
  isLoopbackIp,
  type CallOrigin,
  type CallSettings,
} from './call-rule.ts'
export { CALLERS, ownerOf, principalsOf, type Caller } from './caller.ts'
export {
  assertSafeToListen,
  mayAdmitPeers,
  usesTls,
  hostOfAddress,
  reachableHostOf,
} from './listen-rule.ts'
export { describeNeed, digestOf, type Rights } from './rights.ts'
export { RootToken } from './root-token.ts'
export {
  isLongSecret,
  issueCertificate,
  AUTHORITY_NAME,
  LACKS_SECRET,
  NODE_PROTOCOL,
  tlsBetweenNodes,
  tlsToNode,
  TLS_REASONS,
  tlsFailureOf,
  tlsReasonOf,
  type NodeCertificate,
  type TlsFailure,
} from './tls/between-nodes.ts'
export { clientNamesOf, endOfChain, isIssuedBy } from './tls/client-certificate.ts'
export {
  createAuthority,
  issueWith,
  type Authority,
  type CertificateAndKey,
} from './tls/own-authority.ts'
export {
  parseTlsFiles,
  certifiedHostsOf,
  servingFaultOf,
  uncoveredHosts,
  type TlsFiles,
} from './tls/tls-files.ts'
export { TokenUses, type TokenNote } from './token-uses.ts'
