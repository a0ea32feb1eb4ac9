import { useEffect, useState, type ReactNode } from 'react'
import type { SignInIssuer } from '@rollcall/protocol'
import { CREDENTIALS, setCredentials } from '../live/connection.ts'
import { identity } from '../live/identity.ts'
import { loginFailure, trouble } from '../live/roll.ts'
import { beginSignIn, readSignIn, signInFailure, signOut } from '../live/sign-in.ts'
import { Store } from '../live/store.ts'
import { focus } from '../parts/dom.ts'
import { submitting } from '../parts/fields.tsx'
import { Failure } from '../parts/page.tsx'

interface SignInProps {
  readonly isNeeded: boolean
  /** Why the person has to sign in again. */
  readonly reason: string | undefined
}

/** True while a user who needs no token signs in. */
const isSigningIn = new Store(false)

/** Shows who is signed in. A node without a token or an access file has no principal to choose from. */
export function Account(): ReactNode {
  const { principal, by = 'nothing', allRights = true } = identity.use() ?? {}
  const { subject, user = subject, principals = [principal] } = identity.use() ?? {}
  const how = by === 'nothing' ? 'not signed in' : `by ${by}`
  const isOpen = by === 'nothing' && allRights
  return (
    <>
      {!isOpen && (
        <span>
          <b>{user ?? principal}</b> <small>{user ? `as ${principals.join(', ')}` : how}</small>
        </span>
      )}
      {CREDENTIALS && <button onClick={() => void signOut()}>Sign out</button>}
      {!CREDENTIALS && !isOpen && <button onClick={() => isSigningIn.set(true)}>Sign in</button>}
    </>
  )
}

/** Undefined unless the sign-in replaces the pages. */
export function useSignIn(): SignInProps | undefined {
  const [problem, known, isAsked] = [trouble.use(), identity.use(), isSigningIn.use()]
  const [failed, ended] = [signInFailure.use(), loginFailure.use()]
  // A person whom no principal matches has no identity.
  const refusal = problem?.kind === 'refused' && (problem.needsToken || !known) && problem.message
  const reason = [
    failed?.message,
    ended && `Your login has ended. ${ended.message}`,
    CREDENTIALS === 'login' && refusal,
    CREDENTIALS === 'token' && refusal && 'The node has refused this token.',
  ].find((text) => typeof text === 'string')
  const isNeeded = problem?.kind === 'refused' && problem.needsToken
  return isNeeded || isAsked || reason ? { isNeeded, reason } : undefined
}

export function SignIn({ isNeeded, reason }: SignInProps): ReactNode {
  const [issuers, setIssuers] = useState<readonly SignInIssuer[]>()
  useEffect(() => {
    void readSignIn().then((read) => setIssuers(read.issuers))
  }, [])
  if (!issuers) return undefined
  const hasIssuers = issuers.length > 0
  const lead = isNeeded ? 'This node needs a token.' : 'Enter your token.'
  return (
    <main className="sign-in">
      <h1 className="brand">
        <img src="icon.svg" alt="" width={24} height={24} />
        Rollcall
      </h1>
      <p>
        {hasIssuers
          ? 'You stay signed in until you close this tab.'
          : `${lead} The browser keeps it until you close this tab.`}
      </p>
      <Failure error={reason === undefined ? undefined : { message: reason }} />
      {issuers.map((issuer, at) => (
        <button
          key={issuer.name}
          className="primary issuer"
          ref={at === 0 ? focus : undefined}
          onClick={() => void beginSignIn(issuer)}
        >
          Sign in with {issuer.name}
        </button>
      ))}
      <TokenForm isOnlyWay={!hasIssuers} canSkip={!isNeeded || CREDENTIALS !== undefined} />
    </main>
  )
}

/** The field has no name, so no form can put it into an address. */
function TokenForm(props: { readonly isOnlyWay: boolean; readonly canSkip: boolean }): ReactNode {
  const { isOnlyWay, canSkip } = props
  const [token, setTyped] = useState('')
  return (
    <form onSubmit={submitting(() => setCredentials(token))}>
      <label>
        {isOnlyWay ? 'Token' : 'Or paste a token'}
        <input
          type="password"
          ref={isOnlyWay ? focus : undefined}
          required
          pattern="[!-~]+"
          title="A token has only letters, digits and punctuation of ASCII, and no spaces."
          value={token}
          onChange={({ target }) => setTyped(target.value.trim())}
        />
      </label>
      <button className={isOnlyWay ? 'primary' : undefined}>Sign in</button>{' '}
      {canSkip && (
        <button type="button" onClick={() => void signOut()}>
          {CREDENTIALS === 'login' ? 'Sign out' : 'Continue without a token'}
        </button>
      )}
    </form>
  )
}
