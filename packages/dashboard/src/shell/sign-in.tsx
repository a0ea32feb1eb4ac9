import { useState, type ReactNode } from 'react'
import { identity } from '../live/identity.ts'
import { ACCESS, setToken } from '../live/connection.ts'
import { Store } from '../live/store.ts'
import { focus } from '../parts/focus.ts'
import { Failure } from '../parts/page.tsx'

/** True while a user who needs no token enters one. */
export const isSigningIn = new Store(false)

/** Shows the principal. A node without a token or an access file has none to choose from. */
export function Account(): ReactNode {
  const { principal, by = 'nothing', allRights = true } = identity.use() ?? {}
  const hasToken = ACCESS.token !== undefined
  const isOpen = by === 'nothing' && allRights
  return (
    <>
      {!isOpen && (
        <span className="account">
          <b>{principal}</b> <small>{by === 'nothing' ? 'not signed in' : `by ${by}`}</small>
        </span>
      )}
      {hasToken && <button onClick={() => setToken()}>Sign out</button>}
      {!hasToken && !isOpen && <button onClick={() => isSigningIn.set(true)}>Sign in</button>}
    </>
  )
}

/** Asks for a token. The field has no name, so no form can put it into an address. */
export function SignIn({ isNeeded }: { readonly isNeeded: boolean }): ReactNode {
  const [token, setTyped] = useState('')
  return (
    <main className="sign-in">
      <h1 className="brand">
        <img src="icon.svg" alt="" width={24} height={24} />
        Rollcall
      </h1>
      <form
        onSubmit={(event) => {
          event.preventDefault()
          setToken(token)
        }}
      >
        <p>
          {isNeeded ? 'This node needs a token.' : 'Enter your token.'} The browser keeps it until
          you close this tab.
        </p>
        {ACCESS.token !== undefined && (
          <Failure error={{ message: 'The node has refused this token.' }} />
        )}
        <label>
          Token
          <input
            type="password"
            ref={focus}
            required
            pattern="[!-~]+"
            title="A token has only letters, digits and punctuation of ASCII, and no spaces."
            value={token}
            onChange={({ target }) => setTyped(target.value.trim())}
          />
        </label>
        <button className="primary">Sign in</button>
        {(!isNeeded || ACCESS.token !== undefined) && (
          <button type="button" onClick={() => setToken()}>
            Continue without a token
          </button>
        )}
      </form>
    </main>
  )
}
