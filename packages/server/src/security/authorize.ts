/**
 * Identifies the caller of a request: by its token, else by its client certificate, else by its
 * network. Only the health routes, the dashboard's files and two sign-in routes are open to
 * everyone. Two Consul routes admit a caller without a token, but that caller has no rights.
 *
 * @module
 */

import { timingSafeEqual } from 'node:crypto'
import { RegistryError } from '@rollcall/protocol'
import { ANONYMOUS, type AccessList, type OwnedToken } from './file/access-list.ts'
import { CALLERS, type Caller } from './caller.ts'
import type { IssuedTokens } from './bearers/issued-tokens.ts'
import { clientAddress, forwardedMachine, networksOf } from './networks.ts'
import { dateWords } from './file/static-tokens.ts'
import type { RootToken } from './root-token.ts'
import type { TokenUses } from './token-uses.ts'

/** The paths at which gateways ask Nacos whether it is alive and ready. */
export const NACOS_PROBES: readonly string[] = [
  '/nacos/actuator/health',
  ...[
    'actuator/health',
    'v1/console/health',
    'v2/console/health',
    'v3/console/health',
    'v3/admin/core/state',
  ].flatMap((at) => [`/nacos/${at}/liveness`, `/nacos/${at}/readiness`]),
]
/** The paths of the Nacos console. They show a link to the dashboard, and whether the node is ready. */
export const NACOS_PAGES: readonly string[] = ['/nacos', '/nacos/', '/nacos/index.html']
/** Routes that need no token, since they only show whether the node is alive and ready. */
const HEALTH_PATHS: ReadonlySet<string> = new Set(['/healthz', '/readyz', ...NACOS_PROBES])
/** Static files, which contain no registry data. The sign-in page has to load without a token. */
const FILES = /^\/($|ui$|ui\/)/
/** The lodastack sign-in route. Its form contains the token, and the route itself checks it. */
const SIGN_IN = '/api/v1/user/signin'
/** Lists the issuers at which a person without a token can sign in. */
const ISSUERS = '/registry/v1/sign-in'
/** The health indicator of Spring Cloud Consul calls these without its token. */
const CONSUL_PROBES: ReadonlySet<string> = new Set(['/v1/status/leader', '/v1/catalog/services'])

export interface Credentials {
  /**
   * The HTTP method, which decides whether some routes are open. For example, only GET and HEAD may
   * read the static files.
   */
  readonly method?: string
  /** The path of the matching route, or else the path of the request without its query. */
  readonly path: string
  /** The `Authorization` header. */
  readonly authorizationHeader: string | undefined
  /** The names in the verified certificate of the client. */
  readonly certificateNames?: readonly string[] | undefined
  /** The IP address of the connection. */
  readonly address?: string | undefined
  /** The `X-Forwarded-For` header. */
  readonly forwardedFor?: string | undefined
}

/**
 * Returns the caller. Throws `unauthenticated`, with the client's address in `details`. For a token
 * from an issuer, it may also throw `forbidden` or `UnverifiedTokenError`.
 */
export type Authorize = (credentials: Credentials) => Caller

export interface AccessOptions {
  /** Holds the current version of the access file. */
  readonly file?: { readonly current: AccessList } | undefined
  readonly issued?: IssuedTokens | undefined
  /** The addresses and networks of trusted proxies. */
  readonly trustedProxies?: readonly string[]
  /** Without a clock, no token with an expiry date is accepted. */
  readonly clock?: { wallMs(): number }
  readonly uses?: Pick<TokenUses, 'note'> | undefined
  /** While `root.problem` is set, the root token gives no rights. */
  readonly root?: Pick<RootToken, 'problem'> | undefined
}

/**
 * Creates the function that identifies callers. Without a token and without an access file, it
 * allows every request.
 */
export function createAuthorize(token: string | undefined, options: AccessOptions = {}): Authorize {
  const { file, issued, trustedProxies = [] } = options
  const root = token === undefined ? undefined : Buffer.from(token)
  const proxies = networksOf(trustedProxies)
  const identify: Authorize = (credentials) => {
    const address = clientAddress(credentials.address, credentials.forwardedFor, proxies)
    if (!root && !file) return at(address, CALLERS.anyone)
    if (isOpen(credentials)) return at(address, CALLERS.anonymous)
    const { authorizationHeader, certificateNames } = credentials
    const list = file?.current
    if (authorizationHeader === undefined) {
      const caller = list && withoutToken(list, certificateNames, address)
      if (caller) return caller
      if (credentials.method === 'GET' && CONSUL_PROBES.has(credentials.path))
        return at(address, CALLERS.anonymous)
    }
    // The cache of verified tokens comes first, since `bearerToken` reads every character of a long JWT.
    const bearer = list && issued?.callerOf(afterScheme(authorizationHeader), list, address)
    if (bearer) return bearer
    const shown = bearerToken(authorizationHeader)
    if (shown === undefined) {
      const name = list && authorizationHeader === undefined ? certificateNames?.[0] : undefined
      throw unauthenticated(name === undefined ? NO_TOKEN : unknownCertificate(name), address)
    }
    const listed = list?.byToken(shown)
    if (listed) return callerWith(listed, address, options)
    const isRoot = root && isSame(Buffer.from(shown), root) && options.root?.problem === undefined
    if (isRoot) return at(address, CALLERS.root)
    if (!list) throw unauthenticated(WRONG_TOKEN, address)
    throw issued?.unverified(shown, list, address) ?? unauthenticated(UNKNOWN_TOKEN, address)
  }
  if (trustedProxies.length === 0) return identify
  return (credentials) => {
    const caller = identify(credentials)
    const { address, forwardedFor } = credentials
    const machine = forwardedFor && forwardedMachine(address, forwardedFor, proxies)
    return machine ? { ...caller, forwardedMachine: machine } : caller
  }
}

const NO_TOKEN = 'This node needs a token; send the header "Authorization: Bearer <token>".'
const NOT_VALID = 'The token in the header "Authorization" is not valid for this node'
const WRONG_TOKEN = `${NOT_VALID}; send the token with which the node was started.`
const UNKNOWN_TOKEN = `${NOT_VALID}; send a token whose hash is in the access file of the node.`

/** Whether a request was refused because it had neither a token nor a client certificate. */
export function lacksCredentials({ message }: RegistryError): boolean {
  return message === NO_TOKEN
}

function unknownCertificate(name: string): string {
  return `No principal has the certificate ${JSON.stringify(name)}; add the name to the access file of the node, or send a token.`
}

/**
 * Returns the caller for a token from the access file, and records the use of the token. Throws if
 * the token has expired.
 */
function callerWith(
  { principal: { name, rights }, hash, name: tokenName, endsAtMs }: OwnedToken,
  address: string | undefined,
  { clock, uses }: AccessOptions,
): Caller {
  if (endsAtMs === undefined || (clock?.wallMs() ?? endsAtMs) < endsAtMs) {
    uses?.note(hash, 'use', address)
    return { principal: name, by: 'token', rights, address, tokenName, tokenHash: hash, endsAtMs }
  }
  uses?.note(hash, 'refusal', address)
  const which = tokenName === undefined ? 'This token' : `The token "${tokenName}"`
  const message = `${which} of "${name}" expired ${dateWords(endsAtMs)}; ask an operator for a new one.`
  const details = {
    ...(address !== undefined && { address }),
    principal: name,
    ...(tokenName !== undefined && { token: tokenName }),
    expiredAt: endsAtMs,
  }
  throw new RegistryError('unauthenticated', message, { details })
}

/**
 * Identifies a caller by its certificate or network. Otherwise returns `anonymous`, if that
 * principal has any rights.
 */
function withoutToken(
  list: AccessList,
  certificateNames: Credentials['certificateNames'],
  address: string | undefined,
): Caller | undefined {
  const certified = certificateNames && list.byCertificate(certificateNames)
  if (certified)
    return { principal: certified.name, by: 'certificate', rights: certified.rights, address }
  const local = list.networks.find(address)
  if (local) return { principal: local.name, by: 'network', rights: local.rights, address }
  const rights = list.principals.get(ANONYMOUS)?.rights
  if (!rights || rights.isNone) return undefined
  return { principal: ANONYMOUS, by: 'nothing', rights, address }
}

function at(address: string | undefined, { principal, by, rights }: Caller): Caller {
  return { principal, by, rights, address }
}

function unauthenticated(message: string, address: string | undefined): RegistryError {
  return new RegistryError('unauthenticated', message, {
    details: address === undefined ? {} : { address },
  })
}

/** Reads the token from an `Authorization` header; undefined when the scheme is not Bearer. */
function bearerToken(header: string | undefined): string | undefined {
  return header === undefined ? undefined : /^Bearer +([!-~]+) *$/i.exec(header)?.[1]
}

/** Reads the token without checking its characters; empty when the scheme is not Bearer. */
function afterScheme(header = ''): string {
  return /^Bearer /i.test(header) ? header.slice('Bearer '.length).trim() : ''
}

function isOpen({ method, path }: Credentials): boolean {
  if (HEALTH_PATHS.has(path) || (method === 'OPTIONS' && path === '/')) return true
  if (method === 'POST' && path === SIGN_IN) return true
  if (method !== 'GET' && method !== 'HEAD') return false
  return path === ISSUERS || FILES.test(path) || NACOS_PAGES.includes(path)
}

/**
 * Compares a token in constant time. It always compares as many bytes as the expected token has, so
 * that the time reveals nothing about that token.
 */
function isSame(shown: Buffer, expected: Buffer): boolean {
  const isAsLong = shown.length === expected.length
  return timingSafeEqual(isAsLong ? shown : expected, expected) && isAsLong
}
