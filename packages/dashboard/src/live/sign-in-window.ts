/**
 * Signs in at an issuer in a second window, so that this tab keeps its page and the unsaved input there.
 *
 * The attempt stays in the memory of the tab. The window only reports the address at which the issuer
 * has sent it back. They talk over a broadcast channel, since an issuer may cut a window off from its opener.
 *
 * @module
 */

import { isLogin, openProvider, type Login, type Visit } from '@rollcall/client/sign-in'
import type { SignInIssuer } from '@rollcall/protocol'
import { SERVER } from './connection.ts'

/** The name of the channel, and of the item in the storage that marks the window. */
const NAME = `rollcall-sign-in-window ${SERVER}`

/** From the window: `url` is where it has returned. From the tab: where it must go next, if anywhere. */
interface Message {
  readonly state: string | null
  readonly url: string | undefined
}

/** Call it in the handler of a click, since browsers block other new windows. */
export async function signInInWindow(issuer: SignInIssuer): Promise<Login> {
  // A new window starts with a copy of the storage of this tab.
  sessionStorage.setItem(NAME, '')
  const opened = open('', '_blank', 'popup,width=520,height=680')
  sessionStorage.removeItem(NAME)
  if (!opened) throw new Error('The browser has blocked the window for signing in. Allow it.')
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

/** In the window: passes the answer of the issuer to the tab, and then does what the tab says. */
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

/** Other tabs may be signing in too, each with its own `state`. */
function nextMessage(channel: BroadcastChannel, state: string | null): Promise<Message> {
  return new Promise((resolve) => {
    channel.addEventListener('message', ({ data }: MessageEvent<Message>) => {
      if (data.state === state) resolve(data)
    })
  })
}
