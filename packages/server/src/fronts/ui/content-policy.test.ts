import { expect, test } from 'vitest'
import type { SignIn } from '../../security/index.ts'
import { contentPolicy } from './content-policy.ts'

const URL = 'https://login.example.org/realms/a'
const DISCOVERY = `${URL}/.well-known/openid-configuration`
const added = (metadata: SignIn['metadata']) =>
  contentPolicy([{ url: URL, metadata } as SignIn]).replace(contentPolicy([]), '')

test('allows only the endpoints that a tab calls, or the host until they are known', () => {
  expect(contentPolicy([])).not.toContain('connect-src')
  expect(added(undefined)).toBe("; connect-src 'self' https://login.example.org/")
  expect(
    added({ token_endpoint: 'https://t.example.org/token?a=1', userinfo_endpoint: `${URL}/me` }),
  ).toBe(`; connect-src 'self' ${DISCOVERY} https://t.example.org/token`)
})

test.each([
  ['https://*.example.org/token', ''],
  ['https://a;b.example.org/', ''],
  ['data:text/plain,a', ''],
  [7, ''],
  ['https://t.example.org/a; script-src *', ' https://t.example.org/a%3B%20script-src%20*'],
])('the endpoint %s adds no wildcard and no directive', (endpoint, source) => {
  expect(added({ token_endpoint: endpoint })).toBe(`; connect-src 'self' ${DISCOVERY}${source}`)
})
