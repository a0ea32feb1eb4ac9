/**
 * The node that serves these pages, and the credentials for it: a pasted token, or a login at an
 * issuer. The tab keeps them until it closes.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client/browser'
import { CurrentLogin, isLogin, openProvider, type Login } from '@rollcall/client/sign-in'
import { RegistryError } from '@rollcall/protocol'
import { Store } from './store.ts'

/** The base URL of the node, without a trailing slash. Includes the path prefix of a proxy. */
export const SERVER: string = new URL('..', location.href).href.replace(/\/$/, '')
/**
 * Client options for the node. `observer` keeps the node from counting the dashboard as a consumer
 * of the services that it shows.
 */
export const NODE: { readonly servers: readonly string[]; readonly observer: true } = {
  servers: [SERVER],
  observer: true,
}

const KEY = `rollcall-credentials ${SERVER}`
let token = tokenOf(readKept())

export const credentials = new Store(kindOf(readKept()))

/** Returns the token to send. Throws if the login has expired and cannot be renewed. */
export async function currentToken(): Promise<string | undefined> {
  return typeof token === 'function' ? await token() : token
}

/**
 * Returns a new client for each call. While a node is starting, a reused client would complete the
 * node's lists with instances from its own earlier reads.
 */
export function api(): RollcallClient {
  return new RollcallClient({ ...NODE, ...(token !== undefined && { token }) })
}

/** Returns a client with credentials that the tab does not use yet. */
export function apiWith(other: string | Login): RollcallClient {
  return new RollcallClient({ ...NODE, token: tokenOf(other) ?? '' })
}

/**
 * Replaces the credentials without reloading the page. The new credentials must belong to the same
 * person as the previous credentials.
 */
export function replaceCredentials(next: string | Login): void {
  sessionStorage.setItem(KEY, JSON.stringify(next))
  token = tokenOf(next)
  credentials.set(kindOf(next))
}

/**
 * Stores the credentials and reloads the page, which discards all data read with the previous
 * credentials.
 */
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

function kindOf(kept: string | Login | undefined): 'token' | 'login' | undefined {
  if (kept === undefined) return undefined
  return typeof kept === 'string' ? 'token' : 'login'
}

function tokenOf(kept: string | Login | undefined): string | (() => Promise<string>) | undefined {
  if (!isLogin(kept)) return kept
  const login = new CurrentLogin(kept, { renew, wallMs: Date.now })
  return () => login.token()
}

function readKept(): string | Login | undefined {
  return (JSON.parse(sessionStorage.getItem(KEY) ?? 'null') as string | Login | null) ?? undefined
}

async function renew({ issuer, refreshToken }: Login): Promise<Login> {
  if (refreshToken === undefined)
    throw new RegistryError('unauthenticated', `The issuer "${issuer.name}" does not renew logins.`)
  const next = await (await openProvider(issuer)).renew(refreshToken)
  // The person may have signed out in the meantime.
  if (isLogin(readKept())) sessionStorage.setItem(KEY, JSON.stringify(next))
  return next
}
