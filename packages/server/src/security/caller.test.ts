import { AREAS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { BUILT_IN_POLICIES, CALLERS, ownerOf, principalsOf } from './caller.ts'

test.each([
  ['reader', 'read', ['services', 'keys', 'namespaces', 'coordination', 'sentinel', 'metrics']],
  ['agent', 'write', ['services']],
  ['operator', 'write', AREAS],
])('the built-in policy %s may %s all names in %j', (policy, may, areas) => {
  const rules = areas.map((area) => ({ policy, area, prefix: '', may }))
  expect(BUILT_IN_POLICIES.get(policy)?.rules).toEqual(rules)
})

test.for([
  ['root', 'root', 'token', true],
  ['node', 'node', 'secret', true],
  ['anyone', 'anonymous', 'nothing', true],
  ['anonymous', 'anonymous', 'nothing', false],
] as const)('the caller %s is %s by %s, and has rights: %s', ([name, principal, by, isAll]) => {
  expect(CALLERS[name]).toMatchObject({ principal, by, rights: { isAll, isNone: !isAll } })
})

test('a bearer has all principals that it matches, and owns leases under its own name', () => {
  const subject = { id: 'u@idp', user: undefined, signature: 's' }
  const bearer = { ...CALLERS.root, principal: 'a', principals: ['a', 'b'], subject }
  expect([principalsOf(bearer), ownerOf(bearer)]).toEqual([['a', 'b'], 'u@idp'])
  expect([principalsOf(CALLERS.root), ownerOf(CALLERS.root)]).toEqual([['root'], 'root'])
})
