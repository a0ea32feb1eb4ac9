/**
 * The sign-in for a tab with unsaved input. The page stays in the tab, hidden, and reappears if the
 * same person signs in. If anybody else signs in, the tab reloads, which discards the input.
 *
 * @module
 */

import { useLayoutEffect, useRef, type ReactNode } from 'react'
import type { Login } from '@rollcall/client/sign-in'
import type { Identity, SignInIssuer } from '@rollcall/protocol'
import { apiWith, replaceCredentials, setCredentials } from '../live/connection.ts'
import { identity } from '../live/identity.ts'
import { demandSecureContext, signInFailure } from '../live/sign-in.ts'
import { signInInWindow } from '../live/sign-in-window.ts'
import { discardDrafts } from '../parts/drafts.ts'
import { isSigningIn, SignIn, type SignInReason } from './sign-in.tsx'

const NOTE = 'Your unsaved input returns if you sign in as the same person.'
const OTHER_PERSON =
  'The unsaved input in this tab belongs to another person. Discard it, and sign in?'

/**
 * Shows the sign-in as a modal dialog. An open dialog of the hidden page would block any other kind
 * of element.
 */
export function SignInAgain(reason: SignInReason): ReactNode {
  const element = useRef<HTMLDialogElement>(null)
  const show = (): void => element.current?.showModal()
  useLayoutEffect(show, [])
  return (
    <dialog
      ref={element}
      className="whole-page"
      aria-label="Sign in"
      onKeyDown={(event) => {
        // Otherwise the hidden dialog would offer to discard its input.
        event.stopPropagation()
        if (event.key === 'Escape') event.preventDefault()
      }}
      onClose={show}
    >
      <SignIn
        {...reason}
        note={NOTE}
        onToken={(token) => void resume(() => Promise.resolve(token))}
        onIssuer={(issuer) => void resume(() => loginAt(issuer))}
      />
    </dialog>
  )
}

function loginAt(issuer: SignInIssuer): Promise<Login> {
  demandSecureContext()
  return signInInWindow(issuer)
}

async function resume(obtain: () => Promise<string | Login>): Promise<void> {
  try {
    const next = await obtain()
    const before = identity.value
    const now = await apiWith(next).whoami()
    // Input that was typed without any credentials belongs to no principal, so anybody may keep it.
    if (before && (before.by === 'nothing' || personOf(before) === personOf(now))) {
      replaceCredentials(next)
      signInFailure.set(undefined)
      isSigningIn.set(false)
    } else if (confirm(OTHER_PERSON)) {
      discardDrafts()
      setCredentials(next)
    }
  } catch (error) {
    signInFailure.set(error as Error)
  }
}

/** Identifies a person by subject if there is one, because an issuer's users share principals. */
function personOf({ subject, principal }: Identity): string {
  return subject === undefined ? `principal ${principal}` : `subject ${subject}`
}
