import fc from 'fast-check'
import { expect, test } from 'vitest'
import { escapeName, type AccessRule, type Need } from '@rollcall/protocol'
import { Policy, Rights } from './rights.ts'

/** All texts of up to four letters, which is one more than the longest prefix. */
const NAMES = [0, 1, 2, 3].reduce(
  (all) => ['', ...all.flatMap((name) => [`a${name}`, `b${name}`])],
  [''],
)
const prefix = fc.constantFrom(...NAMES.filter((name) => name.length < 4))
const rule = fc.record(
  {
    policy: fc.constant('p'),
    area: fc.constant('services' as const),
    prefix,
    env: fc.constantFrom('x', 'y'),
    may: fc.constantFrom('none' as const, 'read' as const, 'write' as const),
  },
  { requiredKeys: ['policy', 'area', 'prefix', 'may'] },
)

/** The manual's sentences, without an index. */
function allows(rules: readonly AccessRule[], { may, name, env }: Need): boolean {
  const matching = rules.filter((one) => name.startsWith(one.prefix) && (one.env ?? env) === env)
  const longest = Math.max(...matching.map((one) => one.prefix.length))
  const levels = matching.filter((one) => one.prefix.length === longest).map((one) => one.may)
  return !levels.includes('none') && (levels.includes('write') || levels.includes(may))
}

test('decides for a name, for all names below a prefix and for some of them as a plain search does', () => {
  const policies = fc.array(fc.array(rule, { maxLength: 5 }), { maxLength: 3 })
  const need = fc.record({
    name: prefix,
    env: fc.constantFrom('x', 'z', undefined),
    may: fc.constantFrom('read' as const, 'write' as const),
  })
  fc.assert(
    fc.property(policies, need, (lists, { name, env, may }) => {
      const rights = new Rights(lists.map((rules) => new Policy(rules)))
      const own: Need = { area: 'services', may, name, env }
      const each = NAMES.filter((one) => one.startsWith(name)).flatMap((one) =>
        (env === undefined ? ['x', 'y', 'z'] : [env]).map((inEnv) =>
          allows(lists.flat(), { ...own, name: one, env: inEnv }),
        ),
      )
      expect(rights.allows(own)).toBe(allows(lists.flat(), own))
      expect(rights.allows({ ...own, below: 'all' })).toBe(each.every(Boolean))
      expect(rights.allows({ ...own, below: 'some' })).toBe(each.some(Boolean))
    }),
    { numRuns: 1_000 },
  )
})

test('the prefix of a namespace ends at a whole segment', () => {
  const rights = new Rights([
    new Policy([{ policy: 'p', area: 'namespaces', prefix: 'bank/pay', may: 'read' }]),
  ])
  const readable = ['', 'bank', 'bank/pay', 'bank/pay/db', 'bank/payroll'].filter((name) =>
    rights.allows({ area: 'namespaces', may: 'read', name }),
  )
  expect(readable).toEqual(['bank/pay', 'bank/pay/db'])
  expect(rights.allows({ area: 'namespaces', may: 'read', name: 'ban', below: 'some' })).toBe(false)
})

test.each([
  ['pay-api', 'prod', true],
  ['Pay_API', 'prod', true],
  ['hrm', 'prod', true],
  ['Hr-leave', 'prod', false],
  ['hr_leave', 'prod', false],
  ['HR.leave', 'prod', false],
  [escapeName('\u017fales-eu'), 'prod', false],
  [escapeName('\u00c4rzte'), 'prod', false],
  ['bank-core', 'dev', true],
  ['bank-core', 'PROD', false],
])('a rule against a service holds for its other spellings: %s in %s', (name, env, isAllowed) => {
  const of = (prefix: string, may: AccessRule['may'], more = {}): AccessRule => ({
    policy: 'p',
    area: 'services',
    prefix,
    may,
    ...more,
  })
  const rights = new Rights([
    new Policy([of('', 'write'), of('hr-', 'none'), of('sales-', 'read')]),
    new Policy([of(escapeName('\u00e4rzte'), 'none'), of('bank-', 'none', { env: 'prod' })]),
  ])
  expect(rights.allows({ area: 'services', may: 'write', name, env })).toBe(isAllowed)
  expect(rights.allows({ area: 'services', may: 'read', name, env })).toBe(true)
})

test('a caller with several principals may do what one of them may, and no more', () => {
  const principals = fc.array(fc.array(rule, { maxLength: 5 }), { minLength: 2, maxLength: 3 })
  const need = fc.record({
    area: fc.constant('services' as const),
    name: prefix,
    env: fc.constantFrom('x', 'z', undefined),
    may: fc.constantFrom('read' as const, 'write' as const),
    below: fc.constantFrom('all' as const, 'some' as const, undefined),
  })
  fc.assert(
    fc.property(principals, need, (lists, wanted) => {
      const each = lists.map((rules) => new Rights([new Policy(rules)]))
      expect(new Rights([], each).allows(wanted)).toBe(each.some((one) => one.allows(wanted)))
    }),
    { numRuns: 500 },
  )
})
