/**
 * The addresses and credentials of both sides. No error repeats a URL as it was given, since it may
 * contain a password.
 *
 * @module
 */

import type { TlsOptions } from '@rollcall/client'
import { followTokenFile, type ServerCheck } from '@rollcall/client/http'
import { inBrackets, invalidArgument } from '@rollcall/protocol'
import { setIn, type Environment, type Logger } from '@rollcall/runtime'
import { readInputFile } from '@rollcall/runtime/user-files'
import { authoritiesIn, serverCheckIn, withScheme } from './consul-variables.ts'
import type { EndpointOptions, Server } from './endpoint.ts'
import type { Account } from './nacos/nacos-login.ts'

const CREDENTIALS_MAX_BYTES = 4_096
const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount'

export type System = 'eureka' | 'consul' | 'nacos' | 'kubernetes'

/** The default base path of each system's API. Rollcall serves that protocol at the same path. */
const PATHS: Readonly<Record<System, string>> = {
  eureka: '/eureka',
  consul: '',
  nacos: '/nacos',
  kubernetes: '',
}

export interface Address extends Pick<
  EndpointOptions,
  'servers' | 'secrets' | 'token' | 'tlsAdvice'
> {
  readonly tls: TlsOptions
  readonly serverCheck?: ServerCheck
  /** For the login of Nacos. */
  readonly account?: Account | undefined
}

/** How to reach the nodes of Rollcall. */
export interface RollcallSettings extends TlsOptions {
  readonly servers: readonly string[]
  readonly token: string | undefined
  /** Undefined if there is a `token`. */
  readonly tokenFile: string | undefined
}

export interface OtherFlags {
  readonly credentials?: string
  readonly otherCa?: string
  readonly otherCert?: string
  readonly otherKey?: string
}

/**
 * Returns the address of Rollcall's API for the protocol of `system`, or of the native API if
 * `system` is omitted.
 */
export function rollcallAddress(settings: RollcallSettings, log: Logger, system?: System): Address {
  const { token = '', tokenFile } = settings
  if (settings.servers.length === 0) throw invalidArgument('--server names no node.')
  const secrets = token === '' ? [] : [checkedToken(token)]
  const readToken = tokenFile === undefined ? undefined : followTokenFile(tokenFile, log)
  const headersNow = () => {
    if (readToken) secrets[0] = readToken()
    const [current] = secrets
    // The `via` header makes Rollcall treat the mirrors on all machines as one Consul agent, so
    // they share their copies.
    return { via: '1.1 rollcall-mirror', ...(current && { authorization: `Bearer ${current}` }) }
  }
  const servers = settings.servers.map((text) => {
    const base = baseOf(urlOf(text, '--server'))
    return {
      url: system ? base + PATHS[system] : base,
      get headers() {
        return headersNow()
      },
    }
  })
  const tlsAdvice = 'Check the scheme, --ca, --client-cert and --client-key.'
  return { servers, secrets, tls: settings, tlsAdvice }
}

/**
 * Returns the address of the Kubernetes API server. Without a URL, it uses this pod's API server
 * and service account.
 */
export function clusterAddress(
  { urls, flags }: { urls: string | undefined; flags: OtherFlags },
  env: Environment,
  log: Logger,
): Address {
  const host = setIn(env, 'KUBERNETES_SERVICE_HOST')
  const ofPod =
    host && `https://${inBrackets(host)}:${setIn(env, 'KUBERNETES_SERVICE_PORT') ?? 443}`
  const given = urls ?? ofPod
  if (given === undefined)
    throw invalidArgument('Outside of a pod, give the URL of the API server.')
  const fileOfPod = (name: string) =>
    urls === undefined ? `${SERVICE_ACCOUNT}/${name}` : undefined
  const tokenFile = flags.credentials ?? fileOfPod('token')
  return {
    servers: [{ url: baseOf(urlOf(given, 'The URL')), headers: {} }],
    secrets: [],
    // The kubelet replaces the token every hour.
    token: tokenFile === undefined ? undefined : followTokenFile(tokenFile, log),
    tls: {
      ca: flags.otherCa ?? fileOfPod('ca.crt'),
      clientCert: flags.otherCert,
      clientKey: flags.otherKey,
    },
    tlsAdvice: 'Check the scheme, --other-ca, --other-cert and --other-key.',
  }
}

/**
 * Returns the address of the other registry. `urls` is comma-separated, as in the settings of
 * Eureka clients.
 */
export async function otherAddress(
  { system, urls }: { system: System; urls: string },
  flags: OtherFlags,
  env: Environment,
): Promise<Address> {
  const variables = system === 'consul' ? env : {}
  const ofConsul = (name: string) => setIn(variables, name)
  const parsed = itemsOf(system, urls, env).map((text) => urlOf(text, 'The URL'))
  if (system === 'consul' && parsed.length > 1) {
    throw invalidArgument('Give the URL of a single Consul agent: copies belong to that agent.')
  }
  const file = flags.credentials ?? ofConsul('CONSUL_HTTP_TOKEN_FILE')
  const given = file === undefined ? ofConsul('CONSUL_HTTP_TOKEN') : await credentialsIn(file)
  if (system !== 'consul' && given?.includes(':') === false) {
    throw invalidArgument('The file of --credentials must contain USER:PASSWORD.')
  }
  const consulLogin = ofConsul('CONSUL_HTTP_AUTH')?.replace(/^[^:]*$/, '$&:')
  const secrets: string[] = []
  const logins = parsed.map(
    (url) => (system === 'consul' ? undefined : given) ?? loginIn(url) ?? consulLogin,
  )
  const account = system === 'nacos' ? accountOf(logins) : undefined
  if (account) secrets.push(new URLSearchParams({ p: account.password }).toString().slice(2))
  const servers = parsed.map((url, at): Server => {
    const login = logins[at]
    const basic = login && !account ? Buffer.from(login).toString('base64') : undefined
    const token = system === 'consul' && given !== undefined ? checkedToken(given) : undefined
    secrets.push(...[basic, login?.replace(/^.*?:/, ''), token].flatMap((one) => one || []))
    const headers = {
      ...(basic && { authorization: `Basic ${basic}` }),
      ...(token && { 'x-consul-token': token }),
    }
    return { url: baseOf(url) + (url.pathname === '/' ? PATHS[system] : ''), headers }
  })
  const tls = {
    ca: flags.otherCa ?? (await authoritiesIn(variables)),
    clientCert: flags.otherCert ?? ofConsul('CONSUL_CLIENT_CERT'),
    clientKey: flags.otherKey ?? ofConsul('CONSUL_CLIENT_KEY'),
  }
  const name = system === 'consul' ? ' CONSUL_TLS_SERVER_NAME,' : ''
  const tlsAdvice = `Check the scheme,${name} --other-ca, --other-cert and --other-key.`
  return { servers, secrets, tls, serverCheck: serverCheckIn(variables), tlsAdvice, account }
}

/** Splits a list of URLs. For Nacos it also accepts a list of `HOST:PORT`, as Nacos clients do. */
function itemsOf(system: System, urls: string, env: Environment): string[] {
  if (system === 'nacos' && !/[@/]/.test(urls)) {
    return urls.split(',').map((one) => `http://${one.trim()}`)
  }
  return (system === 'consul' ? withScheme(urls, env) : urls).split(/,\s*(?=https?:\/\/)/)
}

/**
 * Returns the single account for all Nacos servers, since the servers of a cluster share their
 * users and tokens.
 */
function accountOf(logins: readonly (string | undefined)[]): Account | undefined {
  const [login, other] = new Set(logins.flatMap((one) => one ?? []))
  if (login === undefined) return undefined
  const at = login.indexOf(':')
  const account = { username: login.slice(0, at), password: login.slice(at + 1) }
  if (other === undefined && account.password !== '') return account
  throw invalidArgument('Give one USER:PASSWORD for all Nacos servers.')
}

/**
 * Parses a URL. Rejects an `@` in the path, which is the rest of a password that contains a slash.
 */
function urlOf(text: string, what: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined
  const isPlain = url?.search === '' && url.hash === '' && !/[@,]/.test(url.pathname)
  if (isPlain && /^https?:$/.test(url.protocol)) return url
  throw invalidArgument(
    `${what} must look like http://HOST:PORT/PATH, without a query. In a password, write "/", "?" and "#" as %2F, %3F and %23.`,
  )
}

function baseOf({ origin, pathname }: URL): string {
  return origin + pathname.replace(/\/+$/, '')
}

function loginIn({ username, password }: URL): string | undefined {
  if (username === '' && password === '') return undefined
  try {
    return decodeURIComponent(`${username}:${password}`)
  } catch {
    throw invalidArgument('In the password of the URL, write "%" as %25.')
  }
}

async function credentialsIn(path: string): Promise<string> {
  const text = new TextDecoder().decode(await readInputFile(path, CREDENTIALS_MAX_BYTES)).trim()
  if (text === '') throw invalidArgument(`The file "${path}" is empty.`)
  return text
}

function checkedToken(token: string): string {
  if (/^[!-~]+$/.test(token)) return token
  throw invalidArgument('A token must be one word of printable ASCII characters.')
}
