import { expect, test } from 'vitest'
import { thrownBy } from '../../testing/thrown.ts'
import { parseAccessFile } from './access-file.ts'
import { isProtectedUrl } from './issuer-entries.ts'

const IDP = 'url: https://login.test, audience: a'
const listWith = (issuers: string, claims = '[]') =>
  parseAccessFile('a', `issuers: { ${issuers} }\nprincipals: { pay: { claims: ${claims} } }`)
const problemsOf = (...given: Parameters<typeof listWith>) =>
  thrownBy(() => listWith(...given))?.details['problems']

test.each([
  ['https://login.test/realms/main', true],
  ['http://127.0.0.1:8080', true],
  ['http://localhost', true],
  ['http://login.test', false],
  ['ftp://127.0.0.1', false],
  ['https://ann@login.test', false],
  ['https://:word@login.test', false],
  ['login.test', false],
])('a node may trust what it reads from %s: %s', (url, isProtected) => {
  expect(isProtectedUrl(url)).toBe(isProtected)
})

test('reads all fields of the issuers, and sorts them by name', () => {
  const { issuers } = listWith(`m: { ${IDP}, client: ui, scope: openid groups },
    z: { url: k8s, audience: [a, b], keys: z.json }, a: { url: k8s, audience: a, keys: a.json }`)
  const url = 'https://login.test'
  expect(issuers).toStrictEqual([
    { name: 'a', url: 'k8s', audiences: ['a'], client: undefined, keys: 'a.json' },
    { name: 'm', url, audiences: ['a'], client: 'ui', keys: undefined, scope: 'openid groups' },
    { name: 'z', url: 'k8s', audiences: ['a', 'b'], client: undefined, keys: 'z.json' },
  ])
})

const UNPROTECTED = '"url" must start with https://, or be on loopback, without a query'

test.each([
  [`${IDP}, client: `, '"client" must be the id of a client of the issuer'],
  [`${IDP}, client: ui, scope: [a]`, '"scope" must be scopes with spaces between them'],
  [`${IDP}, scope: openid`, '"scope" has no effect without "client"'],
  [`${IDP}, keys: `, '"keys" must be the path of a JWKS file'],
  [`${IDP}, keys: "a\\tb"`, '"keys" must be the path of a JWKS file'],
  ['audience: a', '"url" must be the claim "iss" of the tokens'],
  ['url: https://login.test', '"audience" must be the claim "aud" of the tokens'],
  ['url: https://login.test, audience: []', '"audience" must be the claim "aud" of the tokens'],
  ['url: http://login.test, audience: a', UNPROTECTED],
  ['url: k8s, audience: a, keys: keys.json, client: ui', UNPROTECTED],
  ['url: "https://login.test?a", audience: a', UNPROTECTED],
  ['url: "https://login.test#a", audience: a', UNPROTECTED],
])('the issuer { %s } has exactly one problem', (fields, problem) => {
  expect(problemsOf(`idp: { ${fields} }`)).toEqual([`a:1: ${problem}`])
})

test('two issuers are twins only if they have the same url and the same keys', () => {
  expect(problemsOf(`a: { ${IDP} }, b: { ${IDP} }`)).toEqual([
    'a:1: "a" has the same "url" and the same keys; give each its own "keys", or keep one with a list as "audience"',
  ])
  expect(problemsOf(`a: { ${IDP} }, b: { url: https://b.test, audience: a }`)).toBeUndefined()
  expect(problemsOf(`a: { ${IDP}, keys: k }, b: { ${IDP}, keys: k }`)).toHaveLength(1)
  expect(problemsOf('a: { audience: a }, b: { audience: a }')).toHaveLength(2)
})

test('a file may have 32 issuers', () => {
  const many = (length: number) =>
    Array.from({ length }, (_, at) => `i${at}: { ${IDP}, keys: k${at} }`).join(', ')
  expect(problemsOf(many(32))).toBeUndefined()
  expect(problemsOf(many(33))).toEqual(['a:1: the limit is 32 issuers'])
})

const NO_TEXT = 'a:2: a claim must be one text; write an entry for each value'
const NO_ISSUER =
  'a:2: an entry of "claims" needs "issuer", with a name that is defined under "issuers"'

test('a claim may be four levels deep', () => {
  const issuers = `idp: { ${IDP} }`
  const { principals } = listWith(issuers, '{ issuer: idp, a: { b: { c: { d: v } }, e: "*w" } }')
  const claims = [
    [['a', 'b', 'c', 'd'], 'v'],
    [['a', 'e'], '*w'],
  ]
  expect(principals.get('pay')?.claims).toEqual([{ issuer: 'idp', claims }])
  expect(problemsOf(issuers, '{ issuer: idp, a: { b: { c: { d: { e: v } } } } }')).toEqual([
    NO_TEXT,
  ])
})

test.each([
  ['idp', 'a:2: an entry of "claims" must have the form "key: value"'],
  ['{ issuer: idp, a: { b: c, b: d } }', 'a:2: a claim has the same key twice'],
  ['{ issuer: idp, groups: }', NO_TEXT],
  ['{ issuer: idp, groups: [a, b] }', NO_TEXT],
  ['{ issuer: idp, kubernetes.io: {} }', NO_TEXT],
  ['{ issuer: idp, sub: "pay:*" }', 'a:2: a claim has no wildcard; write the whole value'],
  ['{ issuer: firm }', NO_ISSUER],
  ['{ sub: a }', NO_ISSUER],
])('refuses the claims %s', (claims, problem) => {
  expect(problemsOf(`idp: { ${IDP} }`, claims)).toContain(problem)
})

test('refuses a wrong name, an unknown key, and claims for callers without a token', () => {
  expect(problemsOf(`k@s: { ${IDP}, secret: a }`)).toEqual([
    'a:1: the name of an issuer must be 1 to 128 of A-Z a-z 0-9 . _ - : /',
    'a:1: an issuer has the key "secret"; use url, audience, client, scope, keys',
  ])
  const text = `issuers: { idp: { ${IDP} } }\nprincipals: { anonymous: { claims: { issuer: idp } } }`
  expect(() => parseAccessFile('a', text)).toThrow(
    'a:2: "anonymous" is for callers without a token; omit "claims"',
  )
})

test('issuers and claims are part of the digest', () => {
  const lists = [
    listWith(`idp: { ${IDP} }`, '{ issuer: idp, sub: a }'),
    listWith(`idp: { ${IDP} }`, '{ issuer: idp, sub: b }'),
    listWith(`idp: { ${IDP}, client: ui }`, '{ issuer: idp, sub: a }'),
  ]
  expect(new Set(lists.map(({ digest }) => digest)).size).toBe(3)
})
