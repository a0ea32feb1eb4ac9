import { signerOf } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { CALLERS } from '../caller.ts'
import { parseAccessFile } from '../file/access-file.ts'
import { bearerOf, isPrintable, subjectNamesOf, withoutPrincipal } from './bearer.ts'
import type { Claims } from './claims.ts'

const list = parseAccessFile(
  'a.yaml',
  `issuers: { idp: { url: https://login.test, audience: rollcall } }
principals:
  b: { claims: { issuer: idp, roles: b }, policies: reader }
  a: { claims: { issuer: idp, roles: a }, policies: agent }
  c: { claims: { issuer: idp, roles: c } }
  bc: { claims: { issuer: idp, roles: bc }, policies: operator }`,
)
const rightsOf = (name: string) => list.principals.get(name)?.rights
const withRoles = (...roles: string[]) => bearerOf(list, 'idp', { sub: 'u', email: 'e', roles })

function refusalOf(given: Claims, address?: string) {
  const claims = { sub: 'u', ...given }
  const { code, message, details } = withoutPrincipal(
    bearerOf(list, 'idp', claims),
    claims,
    address,
  )
  return { code, message, details }
}

test('a claim is printable if it is one line of 1 to 255 characters', () => {
  const good = ['a', '张 三', 'x'.repeat(255)]
  const bad = ['', 'x'.repeat(256), 'a\n', '\na', 'a\u2028', 'a\u202e', '\ud800', 7, ['a']]
  expect([...good, ...bad].filter(isPrintable)).toEqual(good)
})

test.each([
  [{ email: 'e', preferred_username: 'p' }, 'e'],
  [{ email: 'a\nb', preferred_username: 'p' }, 'p'],
  [{ email_verified: false, preferred_username: 'undefined' }, 'undefined'],
  [{}, undefined],
])('a subject with %j has the user %j', (claims, user) => {
  expect(subjectNamesOf('idp', { sub: 'u', ...claims })).toEqual({ subject: 'u@idp', user })
})

test('a bearer is named after its first principal, and has the rights of all', () => {
  const { principal, rights, subject, caveats } = withRoles('b', 'a')
  expect([principal, caveats]).toEqual(['a', []])
  expect(rights.others).toEqual([rightsOf('a'), rightsOf('b')])
  expect(rights.rules).toHaveLength(7)
  expect(signerOf(subject.signature)).toEqual({ principal: 'a', subject: 'u@idp', user: 'e' })
})

test('a bearer with one principal has its rights, and a bearer with none has no right', () => {
  expect(withRoles('b').rights).toBe(rightsOf('b'))
  expect(withRoles()).toMatchObject({ principal: 'anonymous', principals: [] })
  expect(withRoles().rights).toBe(CALLERS.anonymous.rights)
})

test('different sets of principals never share rights', () => {
  expect(withRoles('a', 'bc').rights.isAll).toBe(true)
  expect(withRoles('a', 'b', 'c').rights.isAll).toBe(false)
})

test('the refusal of a token without a principal shows its first 20 groups', () => {
  const ask = '; ask an operator for an entry under "claims" in the access file.'
  expect(refusalOf({ email: 'e', groups: ['hr', 'a\nb', 'it'] }, '10.0.0.5')).toStrictEqual({
    code: 'forbidden',
    message: `No principal matches the subject "u@idp" (e), whose token has the groups "hr", "it"${ask}`,
    details: { subject: 'u@idp', user: 'e', groups: ['hr', 'it'], address: '10.0.0.5' },
  })
  const groups = Array.from({ length: 23 }, (_, at) => `g${at}`)
  const { message, details } = refusalOf({ groups })
  expect(message).toContain(`"g18", "g19" and 3 more${ask}`)
  expect(details).toStrictEqual({ subject: 'u@idp', groups: groups.slice(0, 20) })
})

test('the refusal does not say "no groups" if the issuer has omitted them', () => {
  expect(refusalOf({ hasgroups: true }).message).toMatch(
    /^No principal matches the subject "u@idp"\. The token has "_claim_names" or "hasgroups"/,
  )
})

test('an unverified address, also as the name of the user, leaves the other claims valid', () => {
  const claims = { roles: 'a', email: 'e', preferred_username: 'e', email_verified: false }
  expect(bearerOf(list, 'idp', claims).principals).toEqual(['a'])
})
