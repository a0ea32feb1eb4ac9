/**
 * The realm of a company, which other applications use too, with the client of the guide
 * `docs/operate/sign-in.md`.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import type { Keycloak } from './keycloak.ts'

const CLIENT = 'rollcall-people'
export const PASSWORD = 'the-password-of-the-test'

const GUIDE = readFileSync(join(ROOT, 'docs/operate/sign-in.md'), 'utf8')
const TOKEN_LIFETIME_S = 20
const DEFAULT_ROLES = ['default-roles-main']
const PEOPLE = {
  ada: { groups: ['/payments'] },
  /** Is in another group of the same name. */
  hank: { groups: ['/hr/payments'] },
  /** Has entered the address of another person. */
  mallory: { groups: ['/payments'], email: 'ceo@example.org', emailVerified: false },
  /** Lacks the role `offline_access`, which is one of the default roles. */
  olga: { groups: ['/payments'], realmRoles: [] },
}

export type Person = keyof typeof PEOPLE

/** Returns the access file of the guide, for an issuer at this URL. */
export function accessFileOfGuide(url: string): string {
  const [, yaml = ''] = /```yaml\n([^`]+)```/.exec(GUIDE) ?? []
  return yaml.replace('https://login.example.org/realms/main', url)
}

/** Returns the URL of the issuer. `dashboard` is the origin of a node. */
export async function createRealm(keycloak: Keycloak, dashboard: string): Promise<string> {
  await keycloak.admin('POST ', {
    realm: 'main',
    enabled: true,
    // So that tests see renewals.
    accessTokenLifespan: TOKEN_LIFETIME_S,
    groups: [{ name: 'payments' }, { name: 'hr', subGroups: [{ name: 'payments' }] }],
    users: Object.entries(PEOPLE).map(([username, person]) => ({
      username,
      enabled: true,
      firstName: username,
      lastName: 'Example',
      email: `${username}@example.org`,
      emailVerified: true,
      credentials: [{ type: 'password', value: PASSWORD }],
      realmRoles: DEFAULT_ROLES,
      ...person,
    })),
  })
  // The realm now offers this scope in its discovery document, but only the wiki may ask for it.
  await keycloak.admin('POST /main/client-scopes', {
    name: 'groups',
    protocol: 'openid-connect',
    protocolMappers: [groupsMapper({ hasFullPath: false })],
  })
  await keycloak.admin('POST /main/clients', {
    clientId: 'wiki',
    publicClient: true,
    directAccessGrantsEnabled: true,
    defaultClientScopes: ['basic', 'profile', 'email'],
    optionalClientScopes: ['groups'],
  })
  await keycloak.admin('POST /main/clients', clientOfGuide(dashboard))
  return `${keycloak.url}/realms/main`
}

function clientOfGuide(dashboard: string): object {
  const audience = { 'included.custom.audience': 'rollcall', 'access.token.claim': 'true' }
  return {
    id: CLIENT,
    clientId: CLIENT,
    publicClient: true,
    standardFlowEnabled: true,
    attributes: {
      'oauth2.device.authorization.grant.enabled': 'true',
      'pkce.code.challenge.method': 'S256',
    },
    redirectUris: [`${dashboard}/ui/`, 'http://127.0.0.1/callback'],
    webOrigins: [dashboard],
    protocolMappers: [
      mapper('oidc-audience-mapper', audience),
      groupsMapper({ hasFullPath: GUIDE.includes('Full group path: on') }),
    ],
  }
}

function groupsMapper({ hasFullPath }: { readonly hasFullPath: boolean }): object {
  const config = { 'claim.name': 'groups', 'full.path': String(hasFullPath) }
  return mapper('oidc-group-membership-mapper', { ...config, 'access.token.claim': 'true' })
}

function mapper(protocolMapper: string, config: Readonly<Record<string, string>>): object {
  return { name: protocolMapper, protocol: 'openid-connect', protocolMapper, config }
}
