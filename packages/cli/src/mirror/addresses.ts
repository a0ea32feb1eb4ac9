/**
 * The addresses and credentials of both sides. No error repeats a URL as it was given, since it may
 * contain a password.
 *
 * @module
 */

import type { TlsOptions } from '@rollcall/client'
import { followTokenFile, type ServerCheck } from '@rollcall/client/http'
import { invalidArgument } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { setIn, type RegistrySettings } from '../client-options.ts'
import type { Environment } from '../context.ts'
import { readInputFile } from '../input-file.ts'
import { authoritiesIn, serverCheckIn, withScheme } from './consul-variables.ts'
import type { EndpointOptions, Server } from './endpoint.ts'

const CREDENTIALS_MAX_BYTES = 4_096

export type System = 'eureka' | 'consul'

export interface Address extends Pick<
  EndpointOptions,
  'servers' | 'secrets' | 'token' | 'tlsAdvice'
> {
  readonly tls: TlsOptions
  readonly serverCheck?: ServerCheck
}

export interface OtherFlags {
  readonly credentials?: string
  readonly otherCa?: string
  readonly otherCert?: string
  readonly otherKey?: string
}

export function rollcallAddress(system: System, settings: RegistrySettings, log: Logger): Address {
  const { token = '', tokenFile } = settings
  if (settings.servers.length === 0) throw invalidArgument('--server names no node.')
  const secrets = token === '' ? [] : [checkedToken(token)]
  const readToken = tokenFile === undefined ? undefined : followTokenFile(tokenFile, log)
  const headersNow = () => {
    if (readToken) secrets[0] = readToken()
    const [current] = secrets
    // With `via`, mirrors on all machines are one agent of Consul, and share their copies.
    return { via: '1.1 rollcall-mirror', ...(current && { authorization: `Bearer ${current}` }) }
  }
  const servers = settings.servers.map((text) => {
    const base = baseOf(urlOf(text, '--server'))
    return {
      url: system === 'eureka' ? `${base}/eureka` : base,
      get headers() {
        return headersNow()
      },
    }
  })
  const tlsAdvice = 'Check the scheme, --ca, --client-cert and --client-key.'
  return { servers, secrets, tls: settings, tlsAdvice }
}

/** `urls` is separated by commas, as in the settings of Eureka's clients. */
export async function otherAddress(
  { system, urls }: { system: System; urls: string },
  flags: OtherFlags,
  env: Environment,
): Promise<Address> {
  const variables = system === 'consul' ? env : {}
  const ofConsul = (name: string) => setIn(variables, name)
  const texts = (system === 'consul' ? withScheme(urls, env) : urls).split(/,\s*(?=https?:\/\/)/)
  const parsed = texts.map((text) => urlOf(text, 'The URL'))
  if (system === 'consul' && parsed.length > 1) {
    throw invalidArgument('Give the URL of one agent of Consul: copies belong to that agent.')
  }
  const file = flags.credentials ?? ofConsul('CONSUL_HTTP_TOKEN_FILE')
  const given = file === undefined ? ofConsul('CONSUL_HTTP_TOKEN') : await credentialsIn(file)
  if (system === 'eureka' && given?.includes(':') === false) {
    throw invalidArgument('The file of --credentials must contain USER:PASSWORD.')
  }
  const consulLogin = ofConsul('CONSUL_HTTP_AUTH')?.replace(/^[^:]*$/, '$&:')
  const secrets: string[] = []
  const servers = parsed.map((url): Server => {
    const login = (system === 'eureka' ? given : undefined) ?? loginIn(url) ?? consulLogin
    const basic = login && Buffer.from(login).toString('base64')
    const token = system === 'consul' && given !== undefined ? checkedToken(given) : undefined
    secrets.push(...[basic, login?.replace(/^.*?:/, ''), token].flatMap((one) => one || []))
    const headers = {
      ...(basic && { authorization: `Basic ${basic}` }),
      ...(token && { 'x-consul-token': token }),
    }
    const path = system === 'eureka' && url.pathname === '/' ? '/eureka' : ''
    return { url: baseOf(url) + path, headers }
  })
  const tls = {
    ca: flags.otherCa ?? (await authoritiesIn(variables)),
    clientCert: flags.otherCert ?? ofConsul('CONSUL_CLIENT_CERT'),
    clientKey: flags.otherKey ?? ofConsul('CONSUL_CLIENT_KEY'),
  }
  const name = system === 'consul' ? ' CONSUL_TLS_SERVER_NAME,' : ''
  const tlsAdvice = `Check the scheme,${name} --other-ca, --other-cert and --other-key.`
  return { servers, secrets, tls, serverCheck: serverCheckIn(variables), tlsAdvice }
}

/** An `@` in the path is the rest of a password that contains a slash. */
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
