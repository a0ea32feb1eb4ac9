/**
 * Signs in at an issuer. All state of an attempt is in the tab, so any node can serve each step.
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
  /** The fragment of the page that was open. */
  readonly page: string
}

const PENDING = `rollcall-attempt ${SERVER}`
const SIGNED_OUT = `rollcall-signed-out ${SERVER}`
/** How long signing out waits for the issuer. */
const REVOKE_MAX_MS = 3_000

/** Why the last attempt has failed. */
export const signInFailure = new Store<Pick<Error, 'message'> | undefined>(undefined)

/** A node that fails, or runs an earlier release, has no issuers. */
export async function readSignIn(): Promise<SignInIssuers> {
  try {
    const response = await fetch(`${SERVER}${API_BASE}/sign-in`, { cache: 'no-store' })
    return response.ok ? ((await response.json()) as SignInIssuers) : { issuers: [] }
  } catch {
    return { issuers: [] }
  }
}

/** Leaves for the issuer. */
export async function beginSignIn(issuer: SignInIssuer): Promise<void> {
  try {
    demandSecureContext()
    const provider = await openProvider(issuer)
    // Otherwise, the issuer would at once sign in the person who has just signed out.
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

/** Keeps the attempt for the return of the browser. */
function prepare({ url, attempt }: Visit, issuer: SignInIssuer): string {
  const pending: Pending = { ...attempt, issuer, page: location.hash }
  sessionStorage.setItem(PENDING, JSON.stringify(pending))
  return url
}

/** Goes on with an attempt if the issuer has sent the browser back. Returns true if the page leaves. */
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
  // The code stays out of the history.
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
    // The tab has forgotten the token, also if the issuer fails.
    if (refreshToken !== undefined) {
      const revoked = openProvider(issuer).then((provider) => provider.revoke(refreshToken))
      await Promise.race([revoked.catch(() => {}), late])
    }
  }
  location.reload()
}
