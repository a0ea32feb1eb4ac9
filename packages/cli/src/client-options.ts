/**
 * The options that all client commands share.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ClientOptions, RollcallClient, TlsOptions } from '@rollcall/client'
import { invalidArgument, present, serverUrl, storedName } from '@rollcall/protocol'
import { setIn, type Environment, type Logger } from '@rollcall/runtime'
import type { Context } from './context.ts'
import { lineLog } from './io/line-log.ts'
import { printer, type Print } from './io/output.ts'
import { parseDuration } from './options/durations.ts'

const DEFAULT_SERVER = 'http://127.0.0.1:7070'
const GROUP = 'Registry options:'

/** The options that select the registry and the identity of the client. */
export interface RegistryFlags {
  readonly server?: string
  readonly token?: string
  readonly tokenFile?: string
  readonly ca?: string
  readonly clientCert?: string
  readonly clientKey?: string
  readonly env?: string
  readonly zone?: string
}

/** The options that every client command has besides its own. */
export interface ClientFlags extends RegistryFlags {
  readonly json?: true
  readonly timeout?: number
}

export interface RegistrySettings extends TlsOptions {
  readonly servers: readonly string[]
  readonly token: string | undefined
  /** Undefined if there is a `token`. */
  readonly tokenFile: string | undefined
  readonly env: string | undefined
  readonly zone: string | undefined
}

/** A client and the output settings of the command. */
export interface Connection extends AsyncDisposable {
  readonly client: RollcallClient
  readonly json: boolean
  readonly print: Print
  readonly log: Logger
}

export function withRegistryOptions(command: Command): Command {
  return command
    .optionsGroup(GROUP)
    .option(
      '--server <URL,…>',
      `registry nodes as URLs or HOST:PORT, tried in turn (env: ROLLCALL_SERVER, default: ${DEFAULT_SERVER})`,
    )
    .option('--token <SECRET>', 'the token that authenticates this client (env: ROLLCALL_TOKEN)')
    .option(
      '--token-file <FILE>',
      'read the token from this file; a change needs no restart (env: ROLLCALL_TOKEN_FILE)',
    )
    .option('--ca <FILE>', 'CA certificates to trust for https, as PEM (env: ROLLCALL_CA)')
    .option('--client-cert <FILE>', 'the client certificate, as PEM (env: ROLLCALL_CLIENT_CERT)')
    .option('--client-key <FILE>', 'the private key of --client-cert (env: ROLLCALL_CLIENT_KEY)')
    .option('--env <ENV>', "environment; default: the node's (env: ROLLCALL_ENV)")
    .option(
      '--zone <ZONE>',
      "zone; default: the node's, but lists show all zones (env: ROLLCALL_ZONE)",
    )
}

export function withClientOptions(command: Command): Command {
  return withRegistryOptions(command)
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .option(
      '--timeout <DURATION>',
      'how long to wait for a response, such as 10s (env: ROLLCALL_TIMEOUT, default: 10s)',
      (text) => parseTimeout(text, '--timeout'),
    )
}

/** Flags take precedence over the environment, and the environment over the defaults. */
export function registrySettings(flags: RegistryFlags, env: Environment): RegistrySettings {
  const server = flags.server ?? setIn(env, 'ROLLCALL_SERVER') ?? DEFAULT_SERVER
  const tls = tlsSettings(flags, env)
  return {
    servers: server
      .split(',')
      .map((text) => serverUrl(text.trim(), tls))
      .filter((url) => url !== ''),
    ...tokenSettings(flags, env),
    ...tls,
    env: optionalName(flags.env ?? setIn(env, 'ROLLCALL_ENV')),
    zone: optionalName(flags.zone ?? setIn(env, 'ROLLCALL_ZONE')),
  }
}

/** Like `registrySettings`. A command without credentials gets the token of `rollcall login`. */
export async function settingsWithLogin(
  flags: RegistryFlags,
  env: Environment,
): Promise<Omit<RegistrySettings, 'token'> & { readonly token: ClientOptions['token'] }> {
  const settings = registrySettings(flags, env)
  const { loginToken } = await import('./login/login-token.ts')
  return { ...settings, token: settings.token ?? loginToken(settings, env) }
}

/**
 * Options take precedence over environment variables. If both the token and the token file come
 * from the same kind of source, the token wins.
 */
function tokenSettings(
  flags: RegistryFlags,
  env: Environment,
): Pick<RegistrySettings, 'token' | 'tokenFile'> {
  const isGiven = (flags.token ?? flags.tokenFile) !== undefined
  const token = isGiven ? flags.token : setIn(env, 'ROLLCALL_TOKEN')
  const tokenFile = flags.tokenFile ?? setIn(env, 'ROLLCALL_TOKEN_FILE')
  return { token, tokenFile: token === undefined ? tokenFile : undefined }
}

export function tlsSettings(flags: RegistryFlags, env: Environment): TlsOptions {
  return {
    ca: flags.ca ?? setIn(env, 'ROLLCALL_CA'),
    clientCert: flags.clientCert ?? setIn(env, 'ROLLCALL_CLIENT_CERT'),
    clientKey: flags.clientKey ?? setIn(env, 'ROLLCALL_CLIENT_KEY'),
  }
}

/**
 * Creates the client of one command; it connects at its first call. The SDK is loaded lazily,
 * because `rollcall server` does not use it and would start later.
 */
export async function connect(flags: ClientFlags, { io, env }: Context): Promise<Connection> {
  const { servers, ...who } = await settingsWithLogin(flags, env)
  const json = flags.json ?? wantsJson(env)
  const log = lineLog(io, { json })
  const timeoutMs = timeoutOf(flags, env)
  const { RollcallClient } = await import('@rollcall/client')
  // By default, a command does not count as a consumer of the services that it looks up. A script
  // can opt in with `ROLLCALL_CONSUMER`.
  const consumer = setIn(env, 'ROLLCALL_CONSUMER')
  const options = present({ ...who, timeoutMs, consumer, observer: consumer === undefined })
  const client = new RollcallClient({ servers, log, ...options })
  const print = printer(json, io.out)
  return { client, json, print, log, [Symbol.asyncDispose]: () => client.close() }
}

export function timeoutOf(flags: ClientFlags, env: Environment): number | undefined {
  const text = setIn(env, 'ROLLCALL_TIMEOUT')
  return flags.timeout ?? (text === undefined ? undefined : parseTimeout(text, 'ROLLCALL_TIMEOUT'))
}

/** Returns the result printer for a command that does not connect to a registry. */
export function printerOf(flags: Pick<ClientFlags, 'json'>, { io, env }: Context): Print {
  return printer(flags.json ?? wantsJson(env), io.out)
}

export function wantsJson(env: Environment): boolean {
  return isOn(env, 'ROLLCALL_JSON')
}

export function isOn(env: Environment, name: string): boolean {
  return ['1', 'true'].includes(env[name] ?? '')
}

function optionalName(typed: string | undefined): string | undefined {
  return typed && storedName(typed)
}

function parseTimeout(text: string, what: string): number {
  const timeoutMs = parseDuration(text, what)
  if (timeoutMs === 0) throw invalidArgument(`${what} must be greater than 0.`)
  return timeoutMs
}
