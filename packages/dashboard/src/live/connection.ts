/**
 * The node that serves these pages, and the credentials for it: a pasted token, or a login at an
 * issuer. The tab keeps them until it closes.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client/browser'
import { CurrentLogin, isLogin, openProvider, type Login } from '@rollcall/client/sign-in'
import { RegistryError } from '@rollcall/protocol'

/** Without a slash at its end. Includes the path prefix of a proxy. */
export const SERVER: string = new URL('..', location.href).href.replace(/\/$/, '')
/** As an observer, the dashboard is no consumer of the services that it shows. */
export const NODE: { readonly servers: readonly string[]; readonly observer: true } = {
  servers: [SERVER],
  observer: true,
}

const KEY = `rollcall-credentials ${SERVER}`
const kept = readKept()

export const CREDENTIALS: 'token' | 'login' | undefined =
  kept === undefined ? undefined : typeof kept === 'string' ? 'token' : 'login'

const login = isLogin(kept) ? new CurrentLogin(kept, { renew, wallMs: Date.now }) : undefined

/** Throws if a login has ended, and cannot be renewed. */
export async function currentToken(): Promise<string | undefined> {
  return typeof kept === 'string' ? kept : await login?.token()
}

/** A new client each time, since a client completes the lists of a starting node from its earlier reads. */
export function api(): RollcallClient {
  const token = typeof kept === 'string' ? kept : login?.token.bind(login)
  return new RollcallClient({ ...NODE, ...(token !== undefined && { token }) })
}

/** The reload discards all data of the previous credentials. */
export function setCredentials(next: string | Login): void {
  sessionStorage.setItem(KEY, JSON.stringify(next))
  location.reload()
}

/** Removes the credentials from the tab, and returns them. The caller reloads the page. */
export function takeCredentials(): string | Login | undefined {
  const taken = readKept()
  sessionStorage.removeItem(KEY)
  return taken
}

function readKept(): string | Login | undefined {
  return (JSON.parse(sessionStorage.getItem(KEY) ?? 'null') as string | Login | null) ?? undefined
}

async function renew({ issuer, refreshToken }: Login): Promise<Login> {
  if (refreshToken === undefined)
    throw new RegistryError('unauthenticated', `The issuer "${issuer.name}" does not renew it.`)
  const next = await (await openProvider(issuer)).renew(refreshToken)
  // The person may have signed out in the meantime.
  if (isLogin(readKept())) sessionStorage.setItem(KEY, JSON.stringify(next))
  return next
}
