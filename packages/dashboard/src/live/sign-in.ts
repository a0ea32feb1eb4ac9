/**
 * Signs in at an issuer. The tab stores all state of a sign-in attempt, so any node can serve each
 * step.
 *
 * @module
 */

import { isLogin, openProvider, type Attempt, type Visit } from '@rollcall/client/sign-in'
import { API_BASE, type SignInIssuer, type SignInIssuers } from '@rollcall/protocol'
import { SERVER, setCredentials, takeCredentials } from './connection.ts'
import { isSignInWindow, reportToTab } from './sign-in-window.ts'
import { Store } from './store.ts'

interface Pending extends Attempt {
  readonly issuer: SignInIssuer
  /** The URL fragment of the page that was open when the sign-in began. */
  readonly page: string
}

const PENDING = `rollcall-attempt ${SERVER}`
const SIGNED_OUT = `rollcall-signed-out ${SERVER}`
/** How long signing out waits for the issuer. */
const REVOKE_MAX_MS = 3_000

/** Why the last attempt has failed. */
export const signInFailure = new Store<Pick<Error, 'message'> | undefined>(undefined)

/**
 * Reads the issuers at which users can sign in. Returns no issuers if the request fails, or if the
 * node runs an earlier release.
 */
export async function readSignIn(): Promise<SignInIssuers> {
  try {
    const response = await fetch(`${SERVER}${API_BASE}/sign-in`, { cache: 'no-store' })
    return response.ok ? ((await response.json()) as SignInIssuers) : { issuers: [] }
  } catch {
    return { issuers: [] }
  }
}

/** Starts a sign-in by navigating to the issuer. */
export async function beginSignIn(issuer: SignInIssuer): Promise<void> {
  try {
    demandSecureContext()
    const provider = await openProvider(issuer)
    // After a sign-out, make the issuer ask again. Otherwise it would immediately sign in the
    // person who has just signed out.
    const asksAgain = sessionStorage.getItem(SIGNED_OUT) !== null
    const visit = await provider.begin({ redirectUri: `${SERVER}/ui/`, asksAgain })
    location.assign(prepare(visit, issuer))
  } catch (error) {
    signInFailure.set(error as Error)
  }
}

export function demandSecureContext(): void {
  if (!isSecureContext) throw new Error('Signing in needs HTTPS. Open the dashboard with https://.')
}

/** Stores the attempt until the issuer redirects the browser back. Returns the URL to open. */
function prepare({ url, attempt }: Visit, issuer: SignInIssuer): string {
  const pending: Pending = { ...attempt, issuer, page: location.hash }
  sessionStorage.setItem(PENDING, JSON.stringify(pending))
  return url
}

/**
 * Continues a sign-in attempt if the issuer has redirected the browser back. Returns true if the
 * page is about to reload, navigate away or close.
 */
export async function finishSignIn(): Promise<boolean> {
  const returned = new URL(location.href)
  if (!returned.searchParams.has('state')) return false
  if (isSignInWindow()) {
    history.replaceState(null, '', location.pathname)
    void reportToTab(returned)
    return true
  }
  const pending = JSON.parse(sessionStorage.getItem(PENDING) ?? 'null') as Pending | null
  sessionStorage.removeItem(PENDING)
  // Keep the authorisation code out of the browser history.
  history.replaceState(null, '', location.pathname + (pending?.page ?? ''))
  dispatchEvent(new HashChangeEvent('hashchange'))
  try {
    if (pending?.state !== returned.searchParams.get('state'))
      throw new Error('This tab did not begin that sign-in. Sign in again.')
    const provider = await openProvider(pending.issuer)
    const next = await provider.finish(returned, pending)
    if (isLogin(next)) {
      sessionStorage.removeItem(SIGNED_OUT)
      setCredentials(next)
    } else location.replace(prepare(next, pending.issuer))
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
    // The tab has already forgotten the token, so the sign-out succeeds even if revocation fails.
    if (refreshToken !== undefined) {
      const revoked = openProvider(issuer).then((provider) => provider.revoke(refreshToken))
      await Promise.race([revoked.catch(() => {}), late])
    }
  }
  location.reload()
}
