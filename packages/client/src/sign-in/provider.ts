/**
 * The calls to an issuer, as a client without a secret. They throw `unauthenticated` if the issuer
 * refuses, and `unavailable` if it fails.
 *
 * @module
 */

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
import { isLoopback, RegistryError, type SignInIssuer } from '@rollcall/protocol'
import { browserClock } from '../browser/clock.ts'
import { shortReason } from '../http/unanswered.ts'
import { loginOf, type Login } from './login.ts'

/** What a client keeps while the browser is at the issuer. */
export interface Attempt {
  readonly state: string
  readonly verifier: string
  readonly redirectUri: string
  /**
   * The values of `scope` to try. This visit uses the first, and the others follow if the issuer
   * rejects it. Absent if the dashboard of 0.4.0 began the attempt.
   */
  readonly scopes?: readonly string[]
  /** A single value, since Entra ID rejects a list. */
  readonly prompt: 'login' | 'consent' | undefined
  /** The login from the previous visit, which had no refresh token. This visit asks for one. */
  readonly withoutRenewal?: Login
}

/** The browser has to go to `url`. */
export interface Visit {
  readonly url: string
  readonly attempt: Attempt
}

type ShowCode = (at: { readonly url: string; readonly code: string }) => void

export interface BeginOptions {
  readonly redirectUri: string
  /** Asks for a refresh token that outlives the person's session at the issuer. */
  readonly isOffline?: boolean
  /** Makes the issuer authenticate the person again, even if the browser has a session there. */
  readonly asksAgain?: boolean
}

const TIMEOUT_S = 8
/** The OAuth errors that are transient. */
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

  /** Returns the first visit of the browser at the issuer. */
  begin({ redirectUri, isOffline = false, asksAgain = false }: BeginOptions): Promise<Visit> {
    const scopes = this.#scopes({ isOffline })
    return this.#visit({ redirectUri, scopes, prompt: asksAgain ? 'login' : undefined })
  }

  /**
   * Completes a visit. `returned` is the URL to which the issuer has redirected the browser.
   * Returns the login, or another visit if one is needed.
   */
  async finish(returned: URL, attempt: Attempt): Promise<Login | Visit> {
    const { state, verifier, scopes = [], withoutRenewal } = attempt
    const [scope = '', ...fewer] = scopes
    const checks = { expectedState: state, pkceCodeVerifier: verifier }
    let login: Login
    try {
      login = await this.#login(() => authorizationCodeGrant(this.#config, returned, checks))
    } catch (error) {
      if (withoutRenewal && error instanceof RegistryError) return withoutRenewal
      if (!refusesScope(error) || fewer.length === 0) throw error
      return this.#visit({ ...attempt, scopes: fewer })
    }
    if (login.refreshToken !== undefined || withoutRenewal || !scope.includes(OFFLINE)) return login
    // OpenID Connect lets an issuer ignore offline access without this prompt. The first visit
    // omits the prompt, since Entra ID does not need it, and rejects it where only administrators
    // may consent.
    return this.#visit({ ...attempt, prompt: 'consent', withoutRenewal: login })
  }

  /** Signs in with a code that the person enters on another device. It may need a second code. */
  async byDevice(show: ShowCode, signal: AbortSignal): Promise<Login> {
    if (this.#config.serverMetadata().device_authorization_endpoint === undefined) {
      const message = `The issuer "${this.#issuer.name}" offers no device codes; sign in with a browser on this machine.`
      throw new RegistryError('unauthenticated', message)
    }
    let refusal: unknown
    for (const scope of this.#scopes({ isOffline: true })) {
      try {
        return await this.#byCode(scope, show, signal)
      } catch (error) {
        if (!refusesScope(error)) throw error
        refusal = error
      }
    }
    throw refusal
  }

  async renew(refreshToken: string): Promise<Login> {
    const { scope } = this.#issuer
    const ask = (parameters?: Record<string, string>): Promise<Login> =>
      this.#login(() => refreshTokenGrant(this.#config, refreshToken, parameters))
    const next = await ask().catch((error: unknown) => {
      // Entra ID needs the scope again if the client is also the audience.
      if (scope === undefined || oauthErrorOf(error) !== 'invalid_request') throw error
      return ask({ scope })
    })
    return { ...next, refreshToken: next.refreshToken ?? refreshToken }
  }

  /** Revokes a refresh token. Does nothing if the issuer has no revocation endpoint. */
  async revoke(refreshToken: string): Promise<void> {
    if (this.#config.serverMetadata().revocation_endpoint === undefined) return
    const hint = { token_type_hint: 'refresh_token' }
    await asking(this.#issuer, () => tokenRevocation(this.#config, refreshToken, hint))
  }

  async #login(grant: () => Promise<Parameters<typeof loginOf>[1]>): Promise<Login> {
    return loginOf(this.#issuer, await asking(this.#issuer, grant), browserClock.wallMs())
  }

  #visit(request: Omit<Attempt, 'state' | 'verifier'>): Promise<Visit> {
    const attempt = { ...request, state: randomState(), verifier: randomPKCECodeVerifier() }
    const { redirectUri, scopes = [], prompt, state, verifier } = attempt
    return asking(this.#issuer, async () => {
      const { href } = buildAuthorizationUrl(this.#config, {
        redirect_uri: redirectUri,
        scope: scopes[0] ?? '',
        state,
        ...(await challengeOf(verifier)),
        ...(prompt && { prompt }),
      })
      return { url: href, attempt }
    })
  }

  #byCode(scope: string, show: ShowCode, signal: AbortSignal): Promise<Login> {
    return this.#login(async () => {
      // Keycloak demands PKCE here too, if the client must use it. Other issuers ignore it.
      const verifier = randomPKCECodeVerifier()
      const device = await initiateDeviceAuthorization(this.#config, {
        scope,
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

  #scopes({ isOffline }: { readonly isOffline: boolean }): string[] {
    const offered = this.#config.serverMetadata().scopes_supported ?? []
    return scopeChoices({ configured: this.#issuer.scope, offered, isOffline })
  }
}

/** Keycloak answers `not_allowed` if the person lacks the role for offline access. */
function refusesScope(error: unknown): boolean {
  const code = oauthErrorOf(error)
  return code === 'invalid_scope' || code === 'not_allowed'
}

function oauthErrorOf(error: unknown): unknown {
  return error instanceof RegistryError ? error.details['oauthError'] : undefined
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
      throw new RegistryError('unauthenticated', `The issuer "${name}" has refused (${reason}).`, {
        details: { oauthError: error.error },
      })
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

const OFFLINE = 'offline_access'

interface Wish {
  /** `scope` of the issuer in the access file. */
  readonly configured: string | undefined
  /** `scopes_supported` of the discovery document. */
  readonly offered: readonly string[]
  readonly isOffline: boolean
}

/**
 * Returns the values of `scope` to try, the best first. The discovery document lists all scopes of
 * the issuer, which may still deny a scope to this client or person without saying which. `groups`
 * is omitted last, because groups give rights.
 */
function scopeChoices({ configured, offered, isOffline }: Wish): string[] {
  const defaults = ['profile', 'email', 'groups', ...(isOffline ? [OFFLINE] : [])]
  const wanted = configured?.split(' ') ?? [
    'openid',
    ...defaults.filter((one) => offered.includes(one)),
  ]
  const omissions =
    configured === undefined
      ? [[], [OFFLINE], ['groups'], ['groups', OFFLINE], defaults]
      : [[], [OFFLINE]]
  const choices = omissions.map((omitted) => wanted.filter((one) => !omitted.includes(one)))
  return [...new Set(choices.map((scopes) => scopes.join(' ')))]
}
