/**
 * Signs in at an issuer in a second window, so that this tab keeps its page and its unsaved input.
 *
 * The state of the sign-in attempt stays in the tab's memory. The window only reports the URL to
 * which the issuer has redirected it. The tab and the window use a broadcast channel, because an
 * issuer may cut a window off from its opener.
 *
 * @module
 */

import { isLogin, openProvider, type Login, type Visit } from '@rollcall/client/sign-in'
import type { SignInIssuer } from '@rollcall/protocol'
import { SERVER } from './connection.ts'

/** The name of the broadcast channel, and of the storage item that marks the sign-in window. */
const NAME = `rollcall-sign-in-window ${SERVER}`

/**
 * A message between the sign-in window and the tab. From the window, `url` is the URL to which the
 * issuer redirected it. From the tab, `url` is the next URL to open, or undefined to close.
 */
interface Message {
  readonly state: string | null
  readonly url: string | undefined
}

/**
 * Opens the sign-in window, and resolves with the login. Call it from a click handler, because
 * browsers block windows that are opened at other times.
 */
export async function signInInWindow(issuer: SignInIssuer): Promise<Login> {
  // A new window starts with a copy of the storage of this tab.
  sessionStorage.setItem(NAME, '')
  const opened = open('', '_blank', 'popup,width=520,height=680')
  sessionStorage.removeItem(NAME)
  if (!opened)
    throw new Error(
      'The browser has blocked the window for signing in. Allow pop-ups for this site.',
    )
  const channel = new BroadcastChannel(NAME)
  let visit: Visit | undefined
  try {
    const provider = await openProvider(issuer)
    visit = await provider.begin({ redirectUri: `${SERVER}/ui/`, asksAgain: false })
    opened.location.replace(visit.url)
    for (;;) {
      const { attempt }: Visit = visit
      const { url = '' } = await nextMessage(channel, attempt.state)
      const next = await provider.finish(new URL(url), attempt)
      if (isLogin(next)) return next
      send(channel, { state: attempt.state, url: next.url })
      visit = next
    }
  } finally {
    if (visit) send(channel, { state: visit.attempt.state, url: undefined })
    else opened.close()
    channel.close()
  }
}

export function isSignInWindow(): boolean {
  return sessionStorage.getItem(NAME) !== null
}

/**
 * Runs in the sign-in window. Passes the issuer's response to the tab, and then closes or navigates
 * as the tab instructs.
 */
export async function reportToTab(returned: URL): Promise<void> {
  const state = returned.searchParams.get('state')
  const channel = new BroadcastChannel(NAME)
  document.body.textContent = 'Return to the tab of the dashboard. You can close this window.'
  send(channel, { state, url: returned.href })
  const { url } = await nextMessage(channel, state)
  if (url === undefined) close()
  else location.replace(url)
}

function send(channel: BroadcastChannel, message: Message): void {
  channel.postMessage(message)
}

/** Waits for the next message with this `state`. Other tabs may be signing in at the same time. */
function nextMessage(channel: BroadcastChannel, state: string | null): Promise<Message> {
  return new Promise((resolve) => {
    channel.addEventListener('message', ({ data }: MessageEvent<Message>) => {
      if (data.state === state) resolve(data)
    })
  })
}
