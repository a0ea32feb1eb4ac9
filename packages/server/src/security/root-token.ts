/**
 * Decides whether the token of `--token` may have root rights.
 *
 * The client commands read the same variable as a node, `ROLLCALL_TOKEN`. So a node can inherit a
 * team's token from a shell. That token must not become the root token when it is removed from the
 * access file.
 *
 * @module
 */

import { hashToken, type AccessList } from './file/access-list.ts'

const ADVICE =
  'Start the node without ROLLCALL_TOKEN and --token, or give it a new root token from "rollcall access secret".'
const SUBJECT = 'The root token (--token or ROLLCALL_TOKEN)'

/** What a node has stored about the tokens of its access file. */
export interface TokenPast {
  /** Whether an earlier version of the access file had the root token. */
  readonly wasListed: boolean
}

export class RootToken {
  readonly #token: string
  #problem: string | undefined

  /** `list` is undefined for a node without an access file. */
  constructor(token: string, list: AccessList | undefined, { wasListed }: TokenPast) {
    this.#token = token
    if (list) this.check(list)
    if (wasListed) {
      this.#problem ??= `${SUBJECT} was once a token in the access file, and a removed token must not have all rights. ${ADVICE}`
    }
  }

  /**
   * Why the token must not have root rights, and what to do about it. Once set, it is never
   * cleared.
   */
  get problem(): string | undefined {
    return this.#problem
  }

  /** Sets `problem` if a version of the access file lists the token or its issuer. */
  check(list: AccessList): void {
    const principal = list.tokens.get(hashToken(this.#token))?.principal.name
    if (principal !== undefined) {
      this.#problem ??= `${SUBJECT} belongs to the principal "${principal}" of the access file, and would get all rights when it is removed there. ${ADVICE}`
    }
    const issuer = list.issuers.find(({ url }) => url === issuerOf(this.#token))
    if (issuer) {
      this.#problem ??= `${SUBJECT} is a token of the issuer "${issuer.name}", and would have all rights even after it has expired. ${ADVICE}`
    }
  }
}

/** Returns the claim `iss` if the token is a JWT. */
function issuerOf(token: string): unknown {
  const [, payload = ''] = token.split('.')
  try {
    return (JSON.parse(Buffer.from(payload, 'base64url').toString()) as { iss?: unknown }).iss
  } catch {
    return undefined
  }
}
