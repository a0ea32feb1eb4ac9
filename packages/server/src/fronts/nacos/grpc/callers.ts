/**
 * Identifies the caller of each request by the token in its payload. A caller's registrations and
 * subscriptions outlast the request, so the connection is reset when the token expires or its
 * rights change. The client then repeats its calls, which are authorised again.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { Later } from '@rollcall/runtime'
import { senderOf } from '../../../http/callers/audit-refusal.ts'
import { OpenCallers, type OpenCallersOptions } from '../../../http/callers/open-callers.ts'
import type { Operations } from '../../../operations/index.ts'
import { UnverifiedTokenError, type Caller, type Credentials } from '../../../security/index.ts'
import type { GrpcPartOptions, GrpcRequest } from './calls.ts'
import { CALL_PATH } from './channel.ts'
import type { ClientConnection } from './connection.ts'

export type CallersOptions = OpenCallersOptions & Pick<GrpcPartOptions, 'operationsOf'>

/** The most tokens that one connection may use. A real client uses only one. */
const TOKENS_PER_CONNECTION_MAX = 8

export class Callers {
  readonly #options: CallersOptions
  readonly #open: OpenCallers
  /** The values of `authorizationHeader` that each connection has had. */
  readonly #followed = new WeakMap<ClientConnection, readonly (string | undefined)[]>()

  constructor(options: CallersOptions) {
    this.#options = options
    this.#open = new OpenCallers(options)
  }

  /**
   * Returns the operations of the request's caller. Returns a promise only if a new token from an
   * issuer must be verified first. Throws or rejects with a refusal.
   */
  admit(connection: ClientConnection, headers: GrpcRequest['headers']): Later<Operations> {
    const { authorize, operationsOf, accessFile } = this.#options
    const credentials = credentialsOf(connection, headers)
    try {
      const caller = authorize(credentials)
      if (accessFile) this.#follow(connection, credentials, caller)
      return operationsOf(caller)
    } catch (error) {
      if (!(error instanceof UnverifiedTokenError)) throw error
      return error.verify().then(() => this.admit(connection, headers))
    }
  }

  /** Identifies the sender of a request that `admit` has refused, as far as possible. */
  senderOf(
    connection: ClientConnection,
    headers: GrpcRequest['headers'],
    refusal: RegistryError,
  ): Caller {
    return senderOf(credentialsOf(connection, headers), this.#options.authorize, refusal)
  }

  #follow(connection: ClientConnection, credentials: Credentials, caller: Caller): void {
    const followed = this.#followed.get(connection) ?? []
    if (followed.includes(credentials.authorizationHeader)) return
    if (followed.length === TOKENS_PER_CONNECTION_MAX) throw tooManyTokens()
    this.#followed.set(connection, [...followed, credentials.authorizationHeader])
    const reset = (): void => connection.reset()
    connection.onClose(this.#open.add({ credentials, caller, onChange: reset, onExpiry: reset }))
  }
}

/**
 * Reads the credentials of a request. As `accessToken`, a client sends what the login returned,
 * which is the client's password.
 */
function credentialsOf(
  { peer, address }: ClientConnection,
  headers: GrpcRequest['headers'],
): Credentials {
  const token = headers['accesstoken'] || headers['password']
  return {
    path: CALL_PATH,
    authorizationHeader: token ? `Bearer ${token}` : headers['authorization'],
    certificateNames: peer.certificateNames,
    address,
  }
}

function tooManyTokens(): RegistryError {
  const message = `A connection may use at most ${TOKENS_PER_CONNECTION_MAX} tokens; open another one.`
  return new RegistryError('limit_exceeded', message)
}
