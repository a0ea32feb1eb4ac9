import { expect, test } from 'vitest'
import { conflictsIn, faultOf } from './faults.ts'
import type { SentinelRule, SentinelRuleKind } from './sentinel.ts'

function path(pattern: string): SentinelRule {
  return { predicateItems: [{ pattern, matchStrategy: 1 }] }
}

function item(classType: string, object: string): SentinelRule {
  return { paramFlowItemList: [{ classType, object }] }
}

test.each<[kind: SentinelRuleKind, invalid: SentinelRule, valid: SentinelRule, field: string]>([
  ['authority', { limitApp: 'a, b' }, { limitApp: 'a,b' }, 'limitApp'],
  ['authority', { limitApp: 'a，b' }, { limitApp: 'a b' }, 'limitApp'],
  ['flow', { limitApp: 'a ' }, { limitApp: 'a' }, 'limitApp'],
  ['flow', { regex: true, clusterMode: true }, { regex: true, resource: 'a' }, 'regex'],
  ['degrade', { grade: 1, count: 50 }, { grade: 1, count: 1 }, 'count'],
  ['degrade', { grade: 1, count: 2 }, { grade: 2, count: 2 }, 'count'],
  ['system', { qps: -1 }, { qps: 0 }, ''],
  ['api', path('/shop'), path('/shop/**'), 'predicateItems[0].pattern'],
  ['param', item('byte', '128'), item('byte', '-128'), 'paramFlowItemList[0].object'],
  ['param', item('float', 'f'), item('float', '1.5f'), 'paramFlowItemList[0].object'],
])('rejects the %s rule %j, but accepts %j', (...row) => {
  const [kind, invalid, valid, field] = row

  expect(faultOf(kind, invalid)?.field).toBe(field)
  expect(faultOf(kind, valid)).toBeUndefined()
})

test.each(['(?i)shop', 'a++', '(?>a)', '\\Q(\\E', '\\p{Alpha}{2,}'])(
  'accepts the Java pattern %s',
  (resource) => {
    expect(faultOf('flow', { regex: true, resource })).toBeUndefined()
  },
)

test.each(['*', '/shop/{id}', '(a', '[a'])('rejects the pattern %s', (pattern) => {
  expect(faultOf('flow', { regex: true, resource: pattern })?.field).toBe('resource')
  expect(faultOf('gateway', { paramItem: { pattern, matchStrategy: 2 } })?.field).toBe(
    'paramItem.pattern',
  )
})

test('a resource may have several flow rules, but only one authority rule', () => {
  const rules = [{ resource: 'a' }, { resource: 'b' }, { resource: 'a' }]

  expect(rules.map(conflictsIn('flow'))).toEqual([undefined, undefined, undefined])
  expect(rules.map(conflictsIn('authority'))).toMatchObject([
    undefined,
    undefined,
    { field: 'resource' },
  ])
})

test('gateway rules with an attribute must agree on the mode of their resource', () => {
  const rules = [0, 0, 1].map((resourceMode) => ({ resource: 'a', paramItem: {}, resourceMode }))

  expect(rules.map(conflictsIn('gateway'))).toMatchObject([
    undefined,
    undefined,
    { field: 'resourceMode' },
  ])
})

test('the name of a resource is not a pattern unless the rule says so', () => {
  expect(faultOf('flow', { resource: '/shop/{id}' })).toBeUndefined()
})
