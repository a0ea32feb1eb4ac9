/**
 * Signs in at an issuer. All state of an attempt is in the tab, so any node can serve each step.
 *
 * @module
 */

import { isLogin, openProvider, type Attempt } from '@rollcall/client/sign-in'
import { API_BASE, type SignInIssuer } from '@rollcall/protocol'
import { SERVER, setCredentials, takeCredentials } from './connection.ts'
import { Store } from './store.ts'

interface Pending extends Attempt {
  readonly issuer: SignInIssuer
  /** The fragment of the page that was open. */
  readonly page: string
}

const PENDING = `rollcall-attempt ${SERVER}`
const SIGNED_OUT = `rollcall-signed-out ${SERVER}`
/** How long signing out waits for the issuer. */
const REVOKE_MAX_MS = 3_000

/** Why the last attempt has failed. */
export const signInFailure = new Store<Pick<Error, 'message'> | undefined>(undefined)

/** A node of an earlier release has none. */
export async function readIssuers(): Promise<readonly SignInIssuer[]> {
  const response = await fetch(`${SERVER}${API_BASE}/sign-in`, { cache: 'no-store' })
  return response.ok ? ((await response.json()) as { issuers: SignInIssuer[] }).issuers : []
}

/** Leaves for the issuer. */
export async function beginSignIn(issuer: SignInIssuer): Promise<void> {
  try {
    if (!isSecureContext)
      throw new Error('Signing in needs HTTPS. Open the dashboard with https://.')
    const provider = await openProvider(issuer)
    // Otherwise, the issuer would at once sign in the person who has just signed out.
    const asksAgain = sessionStorage.getItem(SIGNED_OUT) !== null
    const { url, attempt } = await provider.begin({ redirectUri: `${SERVER}/ui/`, asksAgain })
    const pending: Pending = { ...attempt, issuer, page: location.hash }
    sessionStorage.setItem(PENDING, JSON.stringify(pending))
    location.assign(url)
  } catch (error) {
    signInFailure.set(error as Error)
  }
}

/** Completes an attempt if the issuer has sent the browser back. Returns true if the page reloads. */
export async function finishSignIn(): Promise<boolean> {
  const returned = new URL(location.href)
  if (!returned.searchParams.has('state')) return false
  const pending = JSON.parse(sessionStorage.getItem(PENDING) ?? 'null') as Pending | null
  sessionStorage.removeItem(PENDING)
  // The code stays out of the history.
  history.replaceState(null, '', location.pathname + (pending?.page ?? ''))
  dispatchEvent(new HashChangeEvent('hashchange'))
  try {
    if (pending?.state !== returned.searchParams.get('state'))
      throw new Error('This tab did not begin that sign-in. Sign in again.')
    const provider = await openProvider(pending.issuer)
    const login = await provider.finish(returned, pending)
    sessionStorage.removeItem(SIGNED_OUT)
    setCredentials(login)
    return true
  } catch (error) {
    signInFailure.set(error as Error)
    return false
  }
}

export async function signOut(): Promise<void> {
  const login = takeCredentials()
  if (isLogin(login)) {
    sessionStorage.setItem(SIGNED_OUT, '')
    const { issuer, refreshToken } = login
    const late = new Promise((resolve) => void setTimeout(resolve, REVOKE_MAX_MS))
    // The tab has forgotten the token, also if the issuer fails.
    if (refreshToken !== undefined) {
      const revoked = openProvider(issuer).then((provider) => provider.revoke(refreshToken))
      await Promise.race([revoked.catch(() => {}), late])
    }
  }
  location.reload()
}
