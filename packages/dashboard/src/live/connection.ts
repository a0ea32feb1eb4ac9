/**
 * The node that serves these pages, and the token for it, which is kept until the tab closes.
 *
 * @module
 */

import { RollcallClient, type ClientOptions } from '@rollcall/client/browser'

const KEY = `rollcall-token ${location.pathname}`
const token = sessionStorage.getItem(KEY)

/** Without a slash at its end. Includes the path prefix of a proxy. */
export const SERVER: string = new URL('..', location.href).href.replace(/\/$/, '')
/** As an observer, the dashboard is no consumer of the services that it shows. */
export const ACCESS: ClientOptions = {
  servers: [SERVER],
  observer: true,
  ...(token !== null && { token }),
}

/** A new client each time, since a client completes the lists of a starting node from its earlier reads. */
export function api(): RollcallClient {
  return new RollcallClient(ACCESS)
}

/** Signs in, or out without a token. The reload discards all data of the previous token. */
export function setToken(next?: string): void {
  if (next === undefined) sessionStorage.removeItem(KEY)
  else sessionStorage.setItem(KEY, next)
  location.reload()
}
