import { expect, test } from 'vitest'
import { accessText } from '../testing/security/access.ts'
import { createAuthorize } from './authorize.ts'
import { parseAccessFile } from './file/access-file.ts'
import { RootToken } from './root-token.ts'

const ISSUER = 'https://id.example.org'
const listOf = (...names: string[]) =>
  parseAccessFile(
    'access.yaml',
    accessText(Object.fromEntries(names.map((name) => [name, []])), { url: ISSUER }),
  )
const jwtOf = (claims: unknown) =>
  `e30.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.c2ln`
const problemOf = (token: string, wasListed = false) =>
  new RootToken(token, listOf('pay', 'shop'), { wasListed }).problem

test.each(['own', 'a.b.c', jwtOf(null), jwtOf({ iss: 'https://other.example.org' })])(
  '%s may be root',
  (token) => {
    expect(problemOf(token)).toBeUndefined()
  },
)

test('the token of a principal or of an issuer may not be root', () => {
  expect(problemOf('shop', true)).toMatch(/^The root token .*principal "shop".*access secret/)
  expect(problemOf(jwtOf({ iss: ISSUER }))).toContain('a token of the issuer "idp"')
})

test('a removed token may not be root, even on a node without an access file', () => {
  expect(new RootToken('old', undefined, { wasListed: true }).problem).toContain('was once a token')
})

test('a root token that is added to the file and removed again has no rights', () => {
  const file = { current: listOf('pay') }
  const root = new RootToken('own', file.current, { wasListed: false })
  const authorize = createAuthorize('own', { file, root })
  const principalWith = (...names: string[]) => {
    file.current = listOf(...names)
    root.check(file.current)
    return authorize({ path: '/registry/v1/kv', authorizationHeader: 'Bearer own' }).principal
  }
  expect([principalWith('pay', 'shop'), principalWith('pay', 'own')]).toEqual(['root', 'own'])
  expect(() => principalWith('pay')).toThrow(expect.objectContaining({ code: 'unauthenticated' }))
})
