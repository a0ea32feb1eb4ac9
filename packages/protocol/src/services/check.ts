/**
 * A health check as users write it, in the API, in the rules of the agent and in `--check`.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { withoutBrackets } from '../addresses.ts'
import { invalidArgument } from '../errors.ts'
import { LIMITS } from '../limits.ts'
import { HOST_NAME_PATTERN } from '../names.ts'
import { closedObject, Optional } from '../schemas.ts'

export const CHECK_DEFAULTS = {
  intervalMs: 10_000,
  timeoutMs: 3_000,
  failures: 2,
  successes: 1,
} as const

const TARGET_FORMS =
  '"tcp", "http:/PATH", "https:/PATH", "grpc", "grpc:/SERVICE", "grpcs", or a URL with one of these schemes'

const duration = (minimum: number, maximum: number, description: string) =>
  Optional.Integer({ minimum, maximum, description })
const threshold = (description: string) =>
  Optional.Integer({ minimum: 1, maximum: LIMITS.checkThresholdMax, description })

export const Check = closedObject({
  target: Type.String({
    minLength: 1,
    maxLength: LIMITS.checkTargetMaxLength,
    description: `${TARGET_FORMS}. If the target names no host, the check uses the first address of the instance.`,
  }),
  intervalMs: duration(
    LIMITS.checkIntervalMinMs,
    LIMITS.checkIntervalMaxMs,
    'The time between two checks. Default 10 s.',
  ),
  timeoutMs: duration(
    LIMITS.checkTimeoutMinMs,
    LIMITS.checkTimeoutMaxMs,
    'The timeout of one check. Default 3 s.',
  ),
  failures: threshold(
    'The number of consecutive failures after which the instance is `down`; default 2.',
  ),
  successes: threshold(
    'The number of consecutive successes after which the instance is `up` again; default 1.',
  ),
  host: Optional.String({
    maxLength: LIMITS.hostnameMaxLength,
    pattern: HOST_NAME_PATTERN,
    description: 'The name for the `Host` header and for the certificate.',
  }),
  skipVerify: Optional.Boolean('Accept any certificate.'),
})
export type Check = Static<typeof Check>

/** What a check connects to. */
export interface Endpoint {
  readonly kind: 'tcp' | 'http' | 'grpc'
  readonly isTls: boolean
  /** A name or an IP address, without brackets. */
  readonly host: string
  readonly port: number
  /** For HTTP the path with its query, for gRPC the name of the service. */
  readonly path: string
  /** The value of the header `Authorization`, from the user and password of an HTTP URL. It is secret. */
  readonly authorization?: string
}

const SCHEMES: ReadonlyMap<string, Pick<Endpoint, 'kind' | 'isTls'> & { port?: number }> = new Map([
  ['tcp', { kind: 'tcp', isTls: false }],
  ['http', { kind: 'http', isTls: false, port: 80 }],
  ['https', { kind: 'http', isTls: true, port: 443 }],
  ['grpc', { kind: 'grpc', isTls: false }],
  ['grpcs', { kind: 'grpc', isTls: true }],
])

const AUTHORITY = /^[^:/]+:\/\/([^/?#]*)/

/** Whether a target names its own host, instead of using the address of the instance. */
export function hasOwnHost(target: string): boolean {
  return AUTHORITY.test(target)
}

/**
 * Parses the target of a check. `address` is the instance's first address. Throws
 * `invalid_argument`.
 */
export function endpointOf(target: string, address: string | undefined): Endpoint {
  const [, name = '', rest = ''] = /^([a-z]+)(?::(?:\/\/[^/?#]*|(?=\/))(.*))?$/s.exec(target) ?? []
  const scheme = SCHEMES.get(name)
  const authority = AUTHORITY.exec(hasOwnHost(target) ? target : (address ?? ''))?.[1]
  const refuse = (why: string): Error =>
    invalidArgument(`The check "${shownTarget(target)}" ${why}`)
  if (scheme && authority === undefined) throw refuse('needs an address. Give one, or use a URL.')
  // A URL omits the default port of the schemes that it knows, so the port is read from the text.
  const text = `http://${authority}${rest}`
  if (!scheme || !authority || !URL.canParse(text)) {
    throw refuse(`is not known. Use ${TARGET_FORMS}.`)
  }
  const hasUser = authority.includes('@')
  if (hasUser && (scheme.kind !== 'http' || !hasOwnHost(target))) {
    throw refuse('cannot send a user or a password. Only the URL of an HTTP check may have them.')
  }
  const url = new URL(text)
  const port = Number(/:(\d+)$/.exec(authority)?.[1] ?? scheme.port ?? 0)
  if (port === 0) throw refuse('needs a port from 1 to 65535.')
  const { kind, isTls } = scheme
  if (kind === 'tcp' && url.pathname !== '/') throw refuse('cannot have a path. Use "http:/PATH".')
  const path = kind === 'http' ? url.pathname + url.search : url.pathname.slice(1)
  const endpoint = { kind, isTls, host: withoutBrackets(url.hostname), port, path }
  return hasUser ? { ...endpoint, authorization: basicOf(url) } : endpoint
}

/**
 * Returns the Basic credentials of a URL. `URL` has percent-encoded all non-ASCII bytes, and `btoa`
 * needs one character for each byte.
 */
function basicOf({ username, password }: URL): string {
  const byteOf = (_escape: string, hex: string): string =>
    String.fromCodePoint(Number.parseInt(hex, 16))
  return `Basic ${btoa(`${username}:${password}`.replaceAll(/%([\da-f]{2})/gi, byteOf))}`
}

/** A target without the parts that may be secret. */
export function shownTarget(target: string): string {
  // A password with an unescaped `/`, `?` or `#` makes the URL invalid, but is no less secret.
  const user = URL.canParse(target) ? /\/\/[^/?#]*@/ : /\/\/.*@/s
  return target.replace(user, '//').replace(/[?#].*/s, '')
}

/** The value of `CHECKS_METADATA_KEY`. A check without a target is a command, which is not shown. */
export function checksText(checks: readonly { readonly target?: string }[]): string {
  return checks
    .map(({ target = 'command' }) => shownTarget(target).replaceAll(' ', '%20').slice(0, 128))
    .join(' ')
}
