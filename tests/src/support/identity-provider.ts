/**
 * A real provider of OpenID Connect on loopback. It has its own pages, since those of the library
 * load fonts from the internet. Anybody can sign in; `ada` is in the group `payments`.
 *
 * @module
 */

import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
// @ts-expect-error The package has no types.
import OidcProvider from 'oidc-provider'

export interface IdentityProvider extends AsyncDisposable {
  readonly url: string
  /** The type of each grant that has succeeded, and `revoked` for each revoked one. */
  readonly grants: readonly string[]
  /** A test may change them. */
  readonly settings: { lifetimeS: number; isDown: boolean; knowsPeople: boolean }
}

interface Library {
  callback(): (request: IncomingMessage, response: ServerResponse) => void
  on(event: string, listener: (context: { oidc: { params: { grant_type: string } } }) => void): void
  interactionDetails(...exchange: Exchange): Promise<Interaction>
  interactionFinished(...args: [...Exchange, object]): Promise<void>
  Grant: new (of: object) => {
    addOIDCScope(scope: string): void
    addResourceScope(resource: string, scope: string): void
    save(): Promise<string>
  }
}

type Exchange = [IncomingMessage, ServerResponse]

interface Interaction {
  readonly prompt: { readonly name: string }
  readonly params: { readonly scope: string }
  readonly session?: { readonly accountId: string }
}

interface Page {
  body: string
}

export const CLIENT = 'rollcall-people'
const RESOURCE = 'urn:rollcall'
const FORM =
  '<!doctype html><form method="post"><label>Name <input name="name"></label><button>Continue</button><button name="cancel">Cancel</button></form>'

export async function startIdentityProvider(lifetimeS = 600): Promise<IdentityProvider> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const settings = { lifetimeS, isDown: false, knowsPeople: true }
  const create = OidcProvider as new (url: string, configuration: object) => Library
  const provider = new create(url, configurationOf(settings))
  const grants: string[] = []
  provider.on('grant.success', ({ oidc }) => grants.push(oidc.params.grant_type))
  provider.on('grant.revoked', () => grants.push('revoked'))
  const serve = provider.callback()
  server.on('request', (request, response) => {
    if (settings.isDown) response.destroy()
    else if (request.url?.startsWith('/interaction/')) void interact(provider, [request, response])
    else serve(request, response)
  })
  return {
    url,
    grants,
    settings,
    [Symbol.asyncDispose]: async () => server.close().closeAllConnections(),
  }
}

async function interact(provider: Library, exchange: Exchange): Promise<void> {
  const [request, response] = exchange
  const { prompt, params, session } = await provider.interactionDetails(...exchange)
  if (prompt.name === 'login' && request.method === 'GET') {
    response.writeHead(200, { 'content-type': 'text/html' }).end(FORM)
    return
  }
  const form = new URLSearchParams(await text(request))
  if (form.has('cancel'))
    return provider.interactionFinished(...exchange, { error: 'access_denied' })
  const accountId = form.get('name') ?? session?.accountId
  const grant = new provider.Grant({ accountId, clientId: CLIENT })
  grant.addOIDCScope(params.scope)
  grant.addResourceScope(RESOURCE, params.scope)
  const consent = { grantId: await grant.save() }
  return provider.interactionFinished(...exchange, { login: { accountId }, consent })
}

function configurationOf(settings: IdentityProvider['settings']): object {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const withButton = (page: Page, form: string) => {
    page.body = form.replace('</form>', '<button>Confirm</button></form>')
  }
  const others = ['Session', 'Grant', 'Interaction', 'RefreshToken', 'IdToken', 'DeviceCode']
  return {
    jwks: { keys: [privateKey.export({ format: 'jwk' })] },
    cookies: { keys: ['of the test'] },
    clients: [
      {
        client_id: CLIENT,
        // Such a client may use any port on loopback.
        application_type: 'native',
        redirect_uris: ['ui/', 'tools/rollcall/ui/', 'callback'].map(
          (path) => `http://127.0.0.1/${path}`,
        ),
        token_endpoint_auth_method: 'none',
        id_token_signed_response_alg: 'ES256',
        grant_types: [
          'authorization_code',
          'refresh_token',
          'urn:ietf:params:oauth:grant-type:device_code',
        ],
      },
    ],
    clientBasedCORS: () => true,
    issueRefreshToken: () => true,
    // The second use of a refresh token then revokes the whole grant.
    rotateRefreshToken: true,
    ttl: {
      AccessToken: () => settings.lifetimeS,
      ...Object.fromEntries(others.map((name) => [name, 3_600])),
    },
    findAccount: (_context: unknown, sub: string) =>
      settings.knowsPeople ? { accountId: sub, claims: () => ({ sub }) } : undefined,
    extraTokenClaims: (_context: unknown, { accountId }: { accountId: string }) => ({
      email: `${accountId}@example.org`,
      groups: [accountId === 'ada' ? 'payments' : 'guests'],
    }),
    renderError: (page: Page, error: object) => (page.body = JSON.stringify(error)),
    features: {
      devInteractions: { enabled: false },
      rpInitiatedLogout: { enabled: false },
      revocation: { enabled: true },
      deviceFlow: {
        enabled: true,
        userCodeInputSource: withButton,
        userCodeConfirmSource: withButton,
        successSource: (page: Page) => (page.body = 'The device is signed in.'),
      },
      resourceIndicators: {
        defaultResource: () => RESOURCE,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({
          scope: '',
          audience: 'rollcall',
          accessTokenFormat: 'jwt',
          jwt: { sign: { alg: 'ES256' } },
        }),
      },
    },
  }
}
