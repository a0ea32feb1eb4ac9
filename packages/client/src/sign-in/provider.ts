/**
 * The calls to an issuer, as a client without a secret. They throw `unauthenticated` if the issuer
 * refuses, and `unavailable` if it fails.
 *
 * @module
 */

import { isLoopback, RegistryError, type SignInIssuer } from '@rollcall/protocol'
import {
  allowInsecureRequests,
  authorizationCodeGrant,
  AuthorizationResponseError,
  buildAuthorizationUrl,
  calculatePKCECodeChallenge,
  ClientError,
  discovery,
  initiateDeviceAuthorization,
  None,
  pollDeviceAuthorizationGrant,
  randomPKCECodeVerifier,
  randomState,
  refreshTokenGrant,
  ResponseBodyError,
  tokenRevocation,
  type Configuration,
} from 'openid-client'
import { browserClock } from '../browser/clock.ts'
import { shortReason } from '../http/unanswered.ts'
import { loginOf, type Login } from './login.ts'

/** What a client keeps while the browser is at the issuer. */
export interface Attempt {
  readonly state: string
  readonly verifier: string
}

export interface BeginOptions {
  readonly redirectUri: string
  /** Asks for a refresh token that outlives the person's session at the issuer. */
  readonly isOffline?: boolean
  /** Makes the issuer ask who the person is, although it knows the browser. */
  readonly asksAgain?: boolean
}

const TIMEOUT_S = 8
const OFFLINE = 'offline_access'
/** The OAuth errors of an issuer that may answer later. */
const PASSING: ReadonlySet<string> = new Set(['server_error', 'temporarily_unavailable'])

export class Provider {
  readonly #issuer: SignInIssuer
  readonly #config: Configuration

  private constructor(issuer: SignInIssuer, config: Configuration) {
    this.#issuer = issuer
    this.#config = config
  }

  static discover(issuer: SignInIssuer): Promise<Provider> {
    return asking(issuer, async () => {
      const url = new URL(issuer.url)
      const isLocal = url.protocol === 'http:' && isLoopback(url.hostname)
      // oxlint-disable-next-line typescript/no-deprecated -- The library marks it only as a warning.
      const options = { timeout: TIMEOUT_S, execute: isLocal ? [allowInsecureRequests] : [] }
      return new Provider(issuer, await discovery(url, issuer.client, undefined, None(), options))
    })
  }

  /** Returns the address at which the person signs in. */
  begin(options: BeginOptions): Promise<{ url: string; attempt: Attempt }> {
    const { redirectUri, isOffline = false, asksAgain = false } = options
    const attempt = { state: randomState(), verifier: randomPKCECodeVerifier() }
    const scope = this.#scope({ isOffline })
    // OpenID Connect grants offline access only together with this prompt.
    const prompt = [asksAgain && 'login', scope.includes(OFFLINE) && 'consent'].filter(Boolean)
    return asking(this.#issuer, async () => {
      const { href } = buildAuthorizationUrl(this.#config, {
        redirect_uri: redirectUri,
        scope,
        state: attempt.state,
        ...(await challengeOf(attempt.verifier)),
        ...(prompt.length > 0 && { prompt: prompt.join(' ') }),
      })
      return { url: href, attempt }
    })
  }

  /** Takes the address to which the issuer has sent the browser back. */
  finish(returned: URL, { state, verifier }: Attempt): Promise<Login> {
    const checks = { expectedState: state, pkceCodeVerifier: verifier }
    return this.#login(() => authorizationCodeGrant(this.#config, returned, checks))
  }

  /** Signs in with a code that the person enters on another device. */
  byDevice(show: (at: { url: string; code: string }) => void, signal: AbortSignal): Promise<Login> {
    return this.#login(async () => {
      if (this.#config.serverMetadata().device_authorization_endpoint === undefined) {
        const message = `The issuer "${this.#issuer.name}" offers no device codes; sign in with a browser on this machine.`
        throw new RegistryError('unauthenticated', message)
      }
      // Keycloak demands PKCE here too, if the client must use it. Other issuers ignore it.
      const verifier = randomPKCECodeVerifier()
      const device = await initiateDeviceAuthorization(this.#config, {
        scope: this.#scope({ isOffline: true }),
        ...(await challengeOf(verifier)),
      })
      show({
        url: device.verification_uri_complete ?? device.verification_uri,
        code: device.user_code,
      })
      const proof = { code_verifier: verifier }
      return pollDeviceAuthorizationGrant(this.#config, device, proof, { signal })
    })
  }

  async renew(refreshToken: string): Promise<Login> {
    const next = await this.#login(() => refreshTokenGrant(this.#config, refreshToken))
    return { ...next, refreshToken: next.refreshToken ?? refreshToken }
  }

  /** Does nothing at an issuer that revokes no tokens. */
  async revoke(refreshToken: string): Promise<void> {
    if (this.#config.serverMetadata().revocation_endpoint === undefined) return
    const hint = { token_type_hint: 'refresh_token' }
    await asking(this.#issuer, () => tokenRevocation(this.#config, refreshToken, hint))
  }

  async #login(grant: () => Promise<Parameters<typeof loginOf>[1]>): Promise<Login> {
    return loginOf(this.#issuer, await asking(this.#issuer, grant), browserClock.wallMs())
  }

  /** An issuer may refuse a scope that it does not know. */
  #scope({ isOffline }: { readonly isOffline: boolean }): string {
    const offered = this.#config.serverMetadata().scopes_supported ?? []
    const wanted = ['profile', 'email', 'groups', ...(isOffline ? [OFFLINE] : [])]
    return (
      this.#issuer.scope ?? ['openid', ...wanted.filter((one) => offered.includes(one))].join(' ')
    )
  }
}

async function challengeOf(verifier: string): Promise<Record<string, string>> {
  return {
    code_challenge: await calculatePKCECodeChallenge(verifier),
    code_challenge_method: 'S256',
  }
}

async function asking<T>({ name, url }: SignInIssuer, call: () => Promise<T>): Promise<T> {
  try {
    return await call()
  } catch (error) {
    if (error instanceof RegistryError) throw error
    const isAnswer =
      error instanceof ResponseBodyError || error instanceof AuthorizationResponseError
    if (isAnswer && !PASSING.has(error.error)) {
      const reason = [error.error, error.error_description].filter(Boolean).join(': ')
      throw new RegistryError('unauthenticated', `The issuer "${name}" has refused (${reason}).`)
    }
    const message = `The issuer "${name}" at ${url} failed (${failureOf(error)}). Try again, or check its settings.`
    // With several servers, the error of a call shows only the advice.
    throw new RegistryError('unavailable', message, { details: { advice: message } })
  }
}

function failureOf(error: unknown): string {
  if (!(error instanceof ClientError)) return shortReason(error)
  // The library has one code for many causes, which only its message tells apart.
  return error.cause instanceof Response
    ? `${error.message}, status ${error.cause.status}`
    : error.message
}
