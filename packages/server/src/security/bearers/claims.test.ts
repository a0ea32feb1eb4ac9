import { isName, signatureOf, signerOf } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { parseAccessFile } from '../file/access-file.ts'
import { bearerOf, withoutPrincipal } from './bearer.ts'
import { claimRuleText, valuesAt, type Claims } from './claims.ts'

const FILE = `issuers:
  company: { url: https://login.example.org, audience: rollcall, client: ui }
  k8s: { url: kubernetes/serviceaccount, audience: [rollcall], keys: keys.json }
principals:
  pay:
    claims:
      - { issuer: company, groups: pay, email_verified: true }
      - { issuer: k8s, kubernetes.io: { namespace: pay } }
  api: { claims: [{ issuer: k8s, sub: 'system:serviceaccount:pay:api' }] }
  staff: { claims: [{ issuer: company }] }
`
const list = parseAccessFile('a.yaml', FILE)
const pod = { sub: 'system:serviceaccount:pay:api', 'kubernetes.io': { namespace: 'pay' } }

test.each([
  ['company', { groups: ['hr', 'pay'], email_verified: true }, ['pay', 'staff']],
  ['company', { groups: 'pay', email_verified: 'true' }, ['pay', 'staff']],
  ['company', { groups: ['pay'], email_verified: false }, ['staff']],
  ['company', { groups: ['Pay', 'payroll', ['pay']], email_verified: true }, ['staff']],
  ['company', pod, ['staff']],
  ['k8s', pod, ['api', 'pay']],
  ['k8s', { 'kubernetes.io': null, namespace: 'pay' }, []],
])('a token of %s with %j matches %j', (issuer, claims, principals) => {
  expect(bearerOf(list, issuer, claims).principals).toEqual(principals)
})

const people = parseAccessFile(
  'a.yaml',
  `issuers: { idp: { url: https://login.example.org, audience: rollcall } }
principals:
  ceo: { claims: [{ issuer: idp, email: ceo@example.org }] }
  named: { claims: [{ issuer: idp, preferred_username: CEO@example.org }] }
  read: { claims: [{ issuer: idp, scope: read }, { issuer: idp, scp: read }, { issuer: idp, name: read }] }
  whole: { claims: [{ issuer: idp, scope: read write }] }`,
)

test.each([
  [{ scope: 'openid read' }, ['read']],
  [{ scope: 'read write' }, ['read', 'whole']],
  [{ scp: 'write read' }, ['read']],
  [{ scp: ['write', 'read'] }, ['read']],
  [{ scope: 'reader pay:read' }, []],
  [{ name: 'do not read' }, []],
])('one word matches within the scopes only: %j', (claims, principals) => {
  expect(bearerOf(people, 'idp', claims).principals).toEqual(principals)
})

test.each([
  [{ email_verified: true }, 'ceo@example.org', ['ceo']],
  [{}, 'ceo@example.org', ['ceo']],
  [{ email_verified: false }, 'mallory', []],
  [{ email_verified: 'false' }, 'mallory', []],
  [{ email_verified: false, preferred_username: 'CEO@example.org' }, undefined, []],
])('an address with %j has the user %j, and matches %j', (more, user, principals) => {
  const claims = { sub: 'u-1', email: 'ceo@example.org', preferred_username: 'mallory', ...more }
  expect(bearerOf(people, 'idp', claims)).toMatchObject({ subject: { user }, principals })
})

test.each([
  [{}, /has no groups; ask an operator .* file\.$/],
  [{ email: 'ceo@example.org', email_verified: false }, /"email" is ignored/],
  [{ _claim_names: { groups: 'src1' } }, /"_claim_names" .* in place of its groups.* too many/],
  [{ hasgroups: true }, /in place of its groups.* too many/],
])('the refusal of a token with %j says why', (claims, reason) => {
  const bearer = bearerOf(people, 'idp', claims)
  expect(withoutPrincipal(bearer, claims, undefined).message).toMatch(reason)
})

test('callers with the same principals share their rights', () => {
  expect(bearerOf(list, 'k8s', pod).rights).toBe(bearerOf(list, 'k8s', { ...pod }).rights)
})

test('prints an entry as the file has it', () => {
  const rules = [...list.principals.values()].flatMap(({ claims }) => claims)
  expect(rules).toHaveLength(4)
  for (const rule of rules) expect(FILE).toContain(claimRuleText(rule))
  expect(rules.map(claimRuleText)).toContain('{ issuer: k8s, kubernetes.io: { namespace: pay } }')
})

test('a signature is a name that earlier releases accept, whatever the claims are', () => {
  const signer = { principal: 'pay', subject: 'repo:a/..b c@ci', user: '张三@example.org' }
  expect(signerOf(signatureOf(signer))).toEqual(signer)
  for (const principal of ['pay', 'p'.repeat(120), 'p'.repeat(128)]) {
    const signature = signatureOf({ ...signer, principal, subject: '长'.repeat(255) })
    expect([isName(signature), signerOf(signature).principal]).toEqual([true, principal])
  }
})

test.each([
  [{ a: [1, true, 'x', null, {}] }, ['a'], ['1', 'true', 'x']],
  [{ a: 'text' }, ['a', 'length'], []],
  [Object.create({ a: 'inherited' }) as Claims, ['a'], []],
  [{ sc: { ope: 'a b' } }, ['sc', 'ope'], ['a b']],
])('in %j, the claim %j has the values %j', (claims, path, values) => {
  expect(valuesAt(claims, path)).toEqual(values)
})

test('a token of an unknown issuer matches nothing, and a shared claim matches all its principals', () => {
  const text = FILE.replace(
    'staff:',
    'all: { claims: { issuer: company } }\n  zoo: { claims: { issuer: company } }\n  staff:',
  )
  const shared = parseAccessFile('a', text)
  expect(bearerOf(shared, 'company', {}).principals).toEqual(['all', 'staff', 'zoo'])
  expect(bearerOf(shared, 'other', {}).principals).toEqual([])
})

test('quotes the texts of an entry that YAML could misread', () => {
  expect(
    claimRuleText({
      issuer: 'idp',
      claims: [
        [['name'], "o'neil"],
        [['groups'], '/pay'],
      ],
    }),
  ).toBe("{ issuer: idp, name: 'o''neil', groups: '/pay' }")
})
