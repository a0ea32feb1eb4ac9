/**
 * Decides which requests of web browsers a node accepts.
 *
 * A page of any site can send requests to every address that its visitor can reach, including a
 * node on the visitor's own machine. Browsers mark such requests with headers (`Origin`,
 * `Sec-Fetch-Site`) that a page can neither remove nor change.
 *
 * The `Host` header is checked too. A site can point its own name at the address of a node, and
 * its pages then count as pages of that node. This does not work with an IP address or `localhost`,
 * or with TLS, where the browser checks the name against the certificate of the node.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import { RegistryError, withoutBrackets } from '@rollcall/protocol'

export interface BrowserRuleOptions {
  /** Names of this node, as `HOST` or `HOST:PORT`. `localhost` and IP addresses are always allowed. */
  readonly hosts: readonly string[]
  /** Sites with pages that may call this node, as browsers send them in `Origin`. */
  readonly origins: readonly string[]
  /** True when every request needs a token, which the pages of other sites do not have. */
  readonly hasToken: boolean
}

interface BrowserRequest {
  readonly method?: string | undefined
  readonly headers: IncomingHttpHeaders
  readonly socket?: object
}

/**
 * Checks a request. If it comes from a configured origin, returns that origin, which may read the
 * response. Returns undefined for the node's own pages, for top-level navigations, and for clients
 * that are not browsers. Throws `forbidden` for other requests of a browser, and for a browser's
 * request with a host name that is not the node's.
 */
export type AdmitBrowser = (request: BrowserRequest) => string | undefined

/** Room for the longest host name, with scheme and port. */
const ORIGIN_MAX_LENGTH = 270
/**
 * Matches the origins that an error message may quote. The origins of browser extensions and files
 * cannot be configured.
 */
const PLAIN_ORIGIN = /^https?:\/\/[a-z0-9._:[\]-]{1,260}$/

export function isFromBrowser(headers: IncomingHttpHeaders): boolean {
  return isMarked(headers) || looksUnmarked(headers)
}

export function createBrowserRule(options: BrowserRuleOptions): AdmitBrowser {
  const { hosts, origins, hasToken } = options
  const names = new Set([...hosts, ...origins].map((each) => parse(each)?.hostname))
  return ({ method, headers, socket }) => {
    const { host = '', origin } = headers
    if (!isMarked(headers) && (hasToken || !looksUnmarked(headers))) return undefined
    const name = parse(host)?.hostname
    const isCertified = socket !== undefined && 'encrypted' in socket
    if (name === undefined || !(isCertified || isAlwaysOwn(name) || names.has(name)))
      throw wrongHost(host)
    if (origin !== undefined && origins.includes(origin)) return origin
    if (isOwnPage(headers) || isTopLevelNavigation({ method, headers })) return undefined
    throw wrongOrigin(origin)
  }
}

function isMarked(headers: IncomingHttpHeaders): boolean {
  return headers.origin !== undefined || headers['sec-fetch-site'] !== undefined
}

/**
 * Whether a request without the usual marks still looks like a browser's. Over plain HTTP, browsers
 * omit `Sec-Fetch-*` unless the host is `localhost` or a loopback address, and they omit `Origin`
 * from a GET. They always send the three headers below, and a page can only change the value of the
 * first. Other clients rarely send all three; Node's `fetch` does, but also sends `Sec-Fetch-Mode`.
 */
function looksUnmarked(headers: IncomingHttpHeaders): boolean {
  return (
    headers['accept-language'] !== undefined &&
    headers['accept-encoding'] !== undefined &&
    headers.connection === 'keep-alive' &&
    headers['sec-fetch-mode'] === undefined
  )
}

/**
 * Whether a request comes from one of the node's own pages. Prefers `Sec-Fetch-Site`, since a
 * reverse proxy may have changed `Host`.
 */
function isOwnPage({ origin, host, 'sec-fetch-site': site }: IncomingHttpHeaders): boolean {
  if (site !== undefined) return site === 'same-origin'
  return origin === undefined || parse(origin)?.host === host?.toLowerCase()
}

/** True for a typed address or a link. The page with the link cannot read the response. */
function isTopLevelNavigation({ method, headers }: BrowserRequest): boolean {
  return (
    method === 'GET' &&
    headers['sec-fetch-mode'] === 'navigate' &&
    headers['sec-fetch-dest'] === 'document'
  )
}

/** True for names that an attacker cannot point to another address. */
function isAlwaysOwn(name: string): boolean {
  return isIP(withoutBrackets(name)) !== 0 || /(^|\.)localhost$/.test(name)
}

/** Parses an origin, or a host with or without a port. */
function parse(text: string): { readonly host: string; readonly hostname: string } | undefined {
  if (text.length > ORIGIN_MAX_LENGTH) return undefined
  const url = /^https?:\/\//.test(text) ? text : `http://${text}`
  if (!URL.canParse(url)) return undefined
  const { host, hostname } = new URL(url)
  return { host, hostname: hostname.replace(/\.$/, '') }
}

function wrongHost(host: string): RegistryError {
  const shown = parse(host)?.host
  const message =
    shown === undefined
      ? 'The header "Host" is missing or not valid; send the name of the node in it.'
      : `This node rejects browser requests for the host name ${shown}. If it is a name of this node, start the node with --origins http://${shown}.`
  return new RegistryError('forbidden', message)
}

function wrongOrigin(origin: string | undefined): RegistryError {
  const message =
    origin === undefined || !PLAIN_ORIGIN.test(origin)
      ? 'This node rejects requests from pages of other sites. To allow a site, start the node with --origins URL.'
      : `This node rejects requests from pages of ${origin}. To allow them, start the node with --origins ${origin}.`
  return new RegistryError('forbidden', message)
}
