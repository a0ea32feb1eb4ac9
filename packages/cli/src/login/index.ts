/**
 * What `rollcall login` and `rollcall logout` do.
 *
 * @module
 */

import { openProvider, type Login } from '@rollcall/client/sign-in'
import {
  hasCode,
  invalidArgument,
  isRegistryError,
  RegistryError,
  type SignInIssuer,
} from '@rollcall/protocol'
import { LinkedSignal, systemClock } from '@rollcall/runtime'
import { connect, printerOf, registrySettings, type ClientFlags } from '../client-options.ts'
import type { CommandContext } from '../context.ts'
import { unlessInterrupted } from '../errors.ts'
import { byBrowser, openBrowser } from './by-browser.ts'
import { LoginFile } from './login-file.ts'
import { hasCredentials } from './login-token.ts'

export interface LoginFlags extends ClientFlags {
  readonly issuer?: string
  readonly device?: true
  readonly port?: number
}

const WAIT_MAX_MS = 600_000

export async function logIn(flags: LoginFlags, context: CommandContext): Promise<void> {
  const settings = registrySettings(flags, context.env)
  const file = LoginFile.of(context.env)
  if (!file) throw invalidArgument('There is no folder for the login; set HOME or XDG_CONFIG_HOME.')
  const issuer = chosen(await issuersOf(flags, context), flags.issuer)
  const login = await signIn(issuer, flags, context)
  // A login that the node refuses is not kept, since it would fail all later commands.
  await using connection = await connect({ ...flags, token: login.token }, context)
  const identity = await connection.client.whoami()
  await file.locked(() => file.replace(settings.servers, login))
  if (hasCredentials(settings)) {
    context.warn('Commands ignore the login while they have a token or a client certificate.')
  }
  connection.print(
    identity,
    `Signed in to ${settings.servers.join(', ')} as "${identity.user ?? identity.subject}", with the rights of "${(identity.principals ?? [identity.principal]).join('", "')}". The login is in ${file.path}.`,
  )
}

export async function logOut(flags: ClientFlags, context: CommandContext): Promise<void> {
  const { servers } = registrySettings(flags, context.env)
  const file = LoginFile.of(context.env)
  const isSignedIn = servers.some((server) => file?.find([server]))
  const removed = file && isSignedIn ? await file.locked(() => file.replace(servers)) : []
  for (const { issuer, refreshToken } of removed) {
    if (refreshToken === undefined) continue
    try {
      await (await openProvider(issuer)).revoke(refreshToken)
    } catch (error) {
      if (!isRegistryError(error)) throw error
      context.warn(`The login is removed, but its refresh token was not revoked. ${error.message}`)
    }
  }
  const ended = removed.flatMap((login) => login.servers)
  printerOf(flags, context)(
    { servers: ended },
    ended.length > 0
      ? `Signed out of ${ended.join(', ')}.`
      : `There is no login for ${servers.join(', ')}.`,
  )
}

async function issuersOf(flags: LoginFlags, context: CommandContext): Promise<SignInIssuer[]> {
  // Hide the home folder, so that this request does not use an earlier login, which may have
  // expired.
  const env = { ...context.env, XDG_CONFIG_HOME: '', APPDATA: '', HOME: '' }
  await using connection = await connect(flags, { ...context, env })
  return await connection.client.signInIssuers().catch((error: unknown) => {
    if (!hasCode(error, 'unauthenticated') && !hasCode(error, 'route_not_found')) throw error
    const message = 'The node is older than this command, and has no sign-in; update it.'
    throw new RegistryError('unavailable', message, { cause: error })
  })
}

function chosen(issuers: readonly SignInIssuer[], name: string | undefined): SignInIssuer {
  if (issuers.length === 0) {
    const message =
      'This registry has no sign-in. Use a token, or give an issuer in its access file a "client".'
    throw new RegistryError('precondition_failed', message)
  }
  const [only, other] = issuers.filter((issuer) => name === undefined || issuer.name === name)
  if (only && !other) return only
  throw invalidArgument(`Set --issuer to one of ${issuers.map((one) => one.name).join(', ')}.`)
}

async function signIn(
  issuer: SignInIssuer,
  { device, port = 0 }: LoginFlags,
  { io, openLifetime }: CommandContext,
): Promise<Login> {
  const provider = await openProvider(issuer)
  using lifetime = openLifetime()
  using linked = new LinkedSignal(lifetime.signal)
  linked.limit(systemClock, WAIT_MAX_MS, () => new Error('Nobody has signed in.'))
  const { signal } = linked
  const stopped = new RegistryError(
    'unauthenticated',
    'The sign-in was interrupted, or took more than ten minutes. Run "rollcall login" again.',
  )
  let hasShownCode = false
  const showCode = ({ url, code }: { url: string; code: string }): void => {
    if (hasShownCode)
      io.err('The issuer has refused a scope, such as "offline_access". Trying without it.')
    hasShownCode = true
    io.err(
      `To sign in with "${issuer.name}", open this address on any device, and confirm the code ${code}:`,
    )
    io.err(url)
  }
  const show = (url: string): void => {
    io.err(`To sign in with "${issuer.name}", open this address on this machine, or use --device:`)
    io.err(url)
    if (io.isTerminal) openBrowser(url)
  }
  return await unlessInterrupted(signal, stopped, () =>
    device ? provider.byDevice(showCode, signal) : byBrowser(provider, { port, show, signal }),
  )
}
