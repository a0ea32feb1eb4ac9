import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { thrownBy } from '../testing/thrown.ts'
import { createAuthorize, NACOS_PROBES, type AccessOptions, type Credentials } from './authorize.ts'
import { IssuedTokens, UnverifiedTokenError } from './bearers/issued-tokens.ts'
import { CALLERS } from './caller.ts'
import { parseAccessFile } from './file/access-file.ts'
import { hashToken } from './file/access-list.ts'

const END_MS = Date.UTC(2027, 5, 30)
const FILE = `issuers: { idp: { url: https://login.test, audience: rollcall } }
principals:
  pay:
    tokens:
      - '${hashToken('plain')}'
      - { hash: '${hashToken('named')}', name: ci, expires: 2027-06-30 }
      - { hash: '${hashToken('dated')}', expires: 2027-06-30 }
    certificate: pay.test
    networks: 10.1.0.0/16
    claims: { issuer: idp }
    policies: agent`
const list = parseAccessFile('a.yaml', FILE)
const rights = list.principals.get('pay')?.rights
const address = '10.0.0.5'

function setUp(options: AccessOptions = {}) {
  const clock = new FakeClock(END_MS - 1)
  const note = vi.fn<() => void>()
  const verify = () => Promise.resolve({ issuer: 'idp', keyId: 'k', claims: {}, endsAtMs: END_MS })
  const issued = new IssuedTokens({ verify, clock })
  const all = { file: { current: list }, clock, uses: { note }, issued, ...options }
  const authorize = createAuthorize('main', all)
  const call = (given: Partial<Credentials>) =>
    authorize({ method: 'GET', path: '/x', authorizationHeader: undefined, address, ...given })
  const show = (token: string) => call({ authorizationHeader: `Bearer ${token}` })
  return { clock, note, issued, call, show }
}

test.each<[Partial<Credentials>, object]>([
  [{ certificateNames: ['pay.test'] }, { principal: 'pay', by: 'certificate', rights, address }],
  [{ address: '10.1.0.1' }, { principal: 'pay', by: 'network', rights, address: '10.1.0.1' }],
  [{ authorizationHeader: 'Bearer main' }, { ...CALLERS.root, address }],
])('a caller with %j has the rights of its principal, and its address', (credentials, caller) => {
  expect(setUp().call(credentials)).toEqual(caller)
})

test('notes the use of a token of the file', () => {
  const { show, note } = setUp()
  const tokenHash = hashToken('named')
  const caller = { principal: 'pay', by: 'token', rights, address }
  expect(show('named')).toEqual({ ...caller, tokenName: 'ci', tokenHash, endsAtMs: END_MS })
  expect(note.mock.calls).toEqual([[tokenHash, 'use', address]])
})

test.for<[string, string | undefined, string, object]>([
  ['named', address, 'The token "ci"', { address, token: 'ci' }],
  ['dated', undefined, 'This token', {}],
])('refuses the expired token %s from %s, and notes that', ([token, from, which, details]) => {
  const { clock, call, note } = setUp()
  clock.advanceNow(1)
  expect(
    thrownBy(() => call({ authorizationHeader: `Bearer ${token}`, address: from })),
  ).toStrictEqual({
    code: 'unauthenticated',
    message: `${which} of "pay" expired on 2027-06-30 at 00:00 UTC; ask an operator for a new one.`,
    details: { ...details, principal: 'pay', expiredAt: END_MS },
  })
  expect(note.mock.calls).toEqual([[hashToken(token), 'refusal', from]])
})

test('without a clock, it accepts only tokens without a date', () => {
  const authorize = createAuthorize(undefined, { file: { current: list } })
  const show = (token: string) => authorize({ path: '/x', authorizationHeader: `Bearer ${token}` })
  expect(show('plain').principal).toBe('pay')
  expect(() => show('dated')).toThrow('expired')
  expect(() => show('main')).toThrow('whose hash is in the access file')
})

const NO_TOKEN = 'This node needs a token; send the header "Authorization: Bearer <token>".'
const NOT_VALID = 'The token in the header "Authorization" is not valid for this node; send'

test.each<[Partial<Credentials>, hasFile: boolean, string]>([
  [{}, true, NO_TOKEN],
  [{ certificateNames: [] }, true, NO_TOKEN],
  [{ certificateNames: ['shop'] }, false, NO_TOKEN],
  [{ certificateNames: ['shop'], authorizationHeader: 'Basic a' }, true, NO_TOKEN],
  [{ authorizationHeader: 'Not Bearer main' }, true, NO_TOKEN],
  [
    { certificateNames: ['shop', 'other'] },
    true,
    'No principal has the certificate "shop"; add the name to the access file of the node, or send a token.',
  ],
  [
    { authorizationHeader: 'Bearer nope' },
    true,
    `${NOT_VALID} a token whose hash is in the access file of the node.`,
  ],
  [
    { authorizationHeader: 'Bearer nope' },
    false,
    `${NOT_VALID} the token with which the node was started.`,
  ],
])('the refusal of %j (with a file: %s) says what to send', (credentials, hasFile, message) => {
  const { call } = setUp(hasFile ? {} : { file: undefined })
  const refusal = { code: 'unauthenticated', message, details: { address } }
  expect(thrownBy(() => call(credentials))).toEqual(refusal)
  expect(thrownBy(() => call({ ...credentials, address: undefined }))?.details).toStrictEqual({})
})

test('accepts the token of an issuer once it is verified, and only with the scheme Bearer', async () => {
  const { call, show, issued } = setUp()
  expect(() => show('a.b.c')).toThrow(UnverifiedTokenError)
  await issued.unverified('a.b.c', list, address)?.verify()
  for (const authorizationHeader of ['Bearer a.b.c', 'bearer  a.b.c '])
    expect(call({ authorizationHeader })).toMatchObject({ principals: ['pay'], address })
  for (const authorizationHeader of [undefined, 'Digest a.b.c', 'a.b.c', 'Not Bearer a.b.c'])
    expect(() => call({ authorizationHeader })).toThrow(NO_TOKEN)
})

test.each([
  ['POST', '/api/v1/user/signin', true],
  ['GET', '/api/v1/user/signin', false],
  ['GET', '/registry/v1/sign-in', true],
  ['POST', '/registry/v1/sign-in', false],
  ['GET', '/nacos/v1/console/health/liveness', true],
  ['GET', '/nacos/v2/console/health/readiness', true],
  ['GET', '/nacos/v3/console/health/liveness', true],
  ['GET', '/nacos/v3/admin/core/state/readiness', true],
  ['GET', '/nacos/v3/admin/core/state', false],
])('%s %s is open to all, without any right: %s', (method, path, isOpen) => {
  const { call } = setUp()
  const callerWith = (token: string) =>
    call({ method, path, authorizationHeader: `Bearer ${token}` })
  expect(callerWith('main')).toEqual({ ...(isOpen ? CALLERS.anonymous : CALLERS.root), address })
  expect(NACOS_PROBES.includes(path)).toBe(isOpen && path.startsWith('/nacos'))
})

test.each(['/v1/status/leader', '/v1/catalog/services'])(
  'GET %s admits a caller without a token, and checks all other callers',
  (path) => {
    const { call } = setUp()
    expect(call({ path })).toEqual({ ...CALLERS.anonymous, address })
    expect(call({ path, address: '10.1.0.1' }).principal).toBe('pay')
    expect(() => call({ path, authorizationHeader: 'Bearer nope' })).toThrow(NOT_VALID)
    expect(() => call({ path, method: 'PUT' })).toThrow(NO_TOKEN)
  },
)

test('only a trusted proxy can name the client and its machine', () => {
  const { call } = setUp({ trustedProxies: [address] })
  expect(call({ forwardedFor: '10.1.0.1' })).toMatchObject({
    principal: 'pay',
    address: '10.1.0.1',
    forwardedMachine: '10.1.0.1',
  })
  for (const forwardedFor of ['10.1.0.1', undefined]) {
    const direct = { principal: 'pay', by: 'network', rights, address: '10.1.0.2' }
    expect(call({ address: '10.1.0.2', forwardedFor })).toStrictEqual(direct)
  }
})

test('admits anonymous callers only if they have a right', () => {
  const listWith = (policies: string) =>
    parseAccessFile('a.yaml', `principals: { anonymous: { policies: [${policies}] } }`)
  const current = listWith('reader')
  expect(setUp({ file: { current } }).call({})).toEqual({
    principal: 'anonymous',
    by: 'nothing',
    rights: current.principals.get('anonymous')?.rights,
    address,
  })
  expect(() => setUp({ file: { current: listWith('') } }).call({})).toThrow(NO_TOKEN)
})
