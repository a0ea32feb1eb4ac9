import { useState, type ReactNode } from 'react'
import { ACCESS, setToken } from '../live/session.ts'
import { Failure } from '../parts/page.tsx'

/** Asks for the token of the node. The field has no name, so no form can put it into an address. */
export function SignIn(): ReactNode {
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
        <p>This node needs its token. The browser keeps it until you close this tab.</p>
        {ACCESS.token !== undefined && (
          <Failure error={{ message: 'The node has refused this token.' }} />
        )}
        <label>
          Token
          <input
            type="password"
            autoFocus
            required
            pattern="[!-~]+"
            title="A token has only letters, digits and punctuation of ASCII, and no spaces."
            value={token}
            onChange={({ target }) => setTyped(target.value.trim())}
          />
        </label>
        <button className="primary">Sign in</button>
      </form>
    </main>
  )
}
