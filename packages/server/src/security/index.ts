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
export { attributionOf, Audit, isChange, isRefusal, unlessRefused } from './audit.ts'
export type { AuditEvent, AuditSubject, AuditWriter } from './audit.ts'
export { AUDIT_DEFAULT_LIMIT, type AuditPlace, type AuditSearch, type FoundLine } from './audit.ts'
export { createAuthorize, NACOS_PROBES, type Authorize, type Credentials } from './authorize.ts'
export { bearerOf, isPrintable, subjectNamesOf, type Bearer } from './bearers/bearer.ts'
export { claimRuleText } from './bearers/claims.ts'
export { IssuedTokens, UnverifiedTokenError, type VerifiedToken } from './bearers/issued-tokens.ts'
export { createBrowserRule, isFromBrowser, type AdmitBrowser } from './browser-rule.ts'
export { CallRule, directAddress, isLoopbackIp } from './call-rule.ts'
export type { CallOrigin, CallSettings } from './call-rule.ts'
export { CALLERS, ownerOf, principalsOf, type Caller } from './caller.ts'
export { assertSafeToListen, mayAdmitPeers, usesTls } from './listen-rule.ts'
export { hostOfAddress, reachableHostOf } from './listen-rule.ts'
export { describeNeed, digestOf, type Rights } from './rights.ts'
export { RootToken } from './root-token.ts'
export { isLongSecret, issueCertificate, type NodeCertificate } from './tls/between-nodes.ts'
export { AUTHORITY_NAME, LACKS_SECRET } from './tls/between-nodes.ts'
export { NODE_PROTOCOL, tlsBetweenNodes, tlsToNode } from './tls/between-nodes.ts'
export { TLS_REASONS, tlsFailureOf, tlsReasonOf, type TlsFailure } from './tls/between-nodes.ts'
export { clientNamesOf, endOfChain, isIssuedBy } from './tls/client-certificate.ts'
export { createAuthority, issueWith } from './tls/own-authority.ts'
export type { Authority, CertificateAndKey } from './tls/own-authority.ts'
export { parseTlsFiles, type TlsFiles } from './tls/tls-files.ts'
export { certifiedHostsOf, servingFaultOf, uncoveredHosts } from './tls/tls-files.ts'
export { TokenUses, type TokenNote } from './token-uses.ts'
