import { useEffect, useState, type ReactNode } from 'react'
import type { SignInIssuer } from '@rollcall/protocol'
import { credentials, setCredentials } from '../live/connection.ts'
import { identity } from '../live/identity.ts'
import { loginFailure, trouble } from '../live/roll.ts'
import { beginSignIn, readSignIn, signInFailure, signOut } from '../live/sign-in.ts'
import { Store } from '../live/store.ts'
import { focus } from '../parts/dom.ts'
import { submitting } from '../parts/fields.tsx'
import { Failure } from '../parts/page.tsx'

export interface SignInReason {
  readonly isNeeded: boolean
  /** Why the person has to sign in again. */
  readonly reason: string | undefined
}

interface SignInProps extends SignInReason {
  readonly note?: string
  /** Handlers for signing in with a token or at an issuer. By default, both reload the page. */
  readonly onToken?: (token: string) => void
  readonly onIssuer?: (issuer: SignInIssuer) => void
}

/** True while the user signs in voluntarily, on a node that does not require a token. */
export const isSigningIn = new Store(false)

/**
 * Shows who is signed in. Offers no sign-in on a node that has neither a token nor an access file,
 * because such a node has no principals to choose from.
 */
export function Account(): ReactNode {
  const { principal, by = 'nothing', allRights = true } = identity.use() ?? {}
  const { subject, user = subject, principals = [principal] } = identity.use() ?? {}
  const kind = credentials.use()
  const how = by === 'nothing' ? 'not signed in' : `by ${by}`
  const isOpen = by === 'nothing' && allRights
  return (
    <>
      {!isOpen && (
        <span>
          <b>{user ?? principal}</b> <small>{user ? `as ${principals.join(', ')}` : how}</small>
        </span>
      )}
      {kind && <button onClick={() => void signOut()}>Sign out</button>}
      {!kind && !isOpen && <button onClick={() => isSigningIn.set(true)}>Sign in</button>}
    </>
  )
}

/** Returns why the sign-in replaces the pages, or undefined if it does not. */
export function useSignIn(): SignInReason | undefined {
  const problem = trouble.use()
  const known = identity.use()
  const isAsked = isSigningIn.use()
  const failed = signInFailure.use()
  const ended = loginFailure.use()
  const kind = credentials.use()
  // A person whom no principal matches has no identity.
  const refusal = problem?.kind === 'refused' && (problem.needsToken || !known) && problem.message
  const reason = [
    failed?.message,
    ended && `Your login has ended. ${ended.message}`,
    kind === 'login' && refusal,
    kind === 'token' && refusal && 'The node has refused this token.',
  ].find((text) => typeof text === 'string')
  const isNeeded = problem?.kind === 'refused' && problem.needsToken
  return isNeeded || isAsked || reason ? { isNeeded, reason } : undefined
}

export function SignIn(props: SignInProps): ReactNode {
  const { isNeeded, reason, note, onToken = setCredentials } = props
  const { onIssuer = (issuer: SignInIssuer) => void beginSignIn(issuer) } = props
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
      {note && <p>{note}</p>}
      <Failure error={reason === undefined ? undefined : { message: reason }} />
      {issuers.map((issuer, at) => (
        <button
          key={issuer.name}
          className="primary issuer"
          ref={at === 0 ? focus : undefined}
          onClick={() => onIssuer(issuer)}
        >
          Sign in with {issuer.name}
        </button>
      ))}
      <TokenForm
        isOnlyWay={!hasIssuers}
        canSkip={!isNeeded || credentials.value !== undefined}
        onToken={onToken}
      />
    </main>
  )
}

interface TokenFormProps {
  readonly isOnlyWay: boolean
  readonly canSkip: boolean
  readonly onToken: (token: string) => void
}

/**
 * The form for a pasted token. The input has no name, so no form submission can put the token into
 * a URL.
 */
function TokenForm({ isOnlyWay, canSkip, onToken }: TokenFormProps): ReactNode {
  const [token, setTyped] = useState('')
  return (
    <form onSubmit={submitting(() => onToken(token))}>
      <label>
        {isOnlyWay ? 'Token' : 'Or paste a token'}
        <input
          type="password"
          ref={isOnlyWay ? focus : undefined}
          required
          pattern="[!-~]+"
          title="A token contains only ASCII letters, digits and punctuation, and no spaces."
          value={token}
          onChange={({ target }) => setTyped(target.value.trim())}
        />
      </label>
      <button className={isOnlyWay ? 'primary' : undefined}>Sign in</button>{' '}
      {canSkip && (
        <button type="button" onClick={() => void signOut()}>
          {credentials.value === 'login' ? 'Sign out' : 'Continue without a token'}
        </button>
      )}
    </form>
  )
}
