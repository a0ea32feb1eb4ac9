/**
 * Provides the token that `rollcall login` stored to all other commands, and renews it.
 *
 * @module
 */

import { CurrentLogin, openProvider, type Login } from '@rollcall/client/sign-in'
import { hasCode, RegistryError } from '@rollcall/protocol'
import { systemClock, type Environment } from '@rollcall/runtime'
import { LoginFile } from './login-file.ts'

interface Settings {
  readonly servers: readonly string[]
  readonly token: string | undefined
  readonly tokenFile: string | undefined
  readonly clientCert?: string | Uint8Array | undefined
}

/**
 * Returns a function that provides the current token. Returns undefined if there is no login for
 * the servers, or if the command has other credentials.
 */
export function loginToken(
  settings: Settings,
  env: Environment,
): (() => Promise<string>) | undefined {
  if (hasCredentials(settings)) return undefined
  const file = LoginFile.of(env)
  const first = file?.find(settings.servers)
  if (!file || !first) return undefined
  const login = new CurrentLogin(first, {
    renew: () => file.locked(() => renew(file, settings.servers)),
    wallMs: () => systemClock.wallMs(),
  })
  return () => login.token()
}

/**
 * Whether the command has credentials other than a login. A client certificate counts, because a
 * node would ignore the certificate if it also got the login's token.
 */
export function hasCredentials({ token, tokenFile, clientCert }: Settings): boolean {
  return (token ?? tokenFile ?? clientCert) !== undefined
}

async function renew(file: LoginFile, servers: readonly string[]): Promise<Login> {
  const stored = file.find(servers)
  // Another command has renewed it, or the user has signed in again.
  if (stored && systemClock.wallMs() < stored.renewAtMs) return stored
  if (stored?.refreshToken === undefined) throw ended('')
  const provider = await openProvider(stored.issuer)
  const next = await provider.renew(stored.refreshToken).catch((error: unknown) => {
    throw hasCode(error, 'unauthenticated') ? ended(` ${error.message}`) : error
  })
  await file.replace(stored.servers, next)
  return next
}

function ended(reason: string): RegistryError {
  const message = `Your login has ended.${reason} Run "rollcall login", or "rollcall logout" to continue without a login.`
  return new RegistryError('unauthenticated', message)
}
