import { expect, test } from 'vitest'
import { ignoredSentinelFields, readSentinelRules } from './rules.ts'
import type { SentinelRuleKind } from './sentinel.ts'

const FLOW = { resource: 'orders', count: 50 }
const COPIED = { limitApp: 'default', strategy: 0, clusterMode: false }

test.each<[SentinelRuleKind, object, object]>([
  ['gateway', FLOW, COPIED],
  ['gateway', { ...FLOW, intervalSec: 2 }, { ...COPIED, burstCount: 1 }],
  ['degrade', { ...FLOW, timeWindow: 10 }, { strategy: 0, controlBehavior: 0 }],
  ['param', { ...FLOW, paramIdx: 0 }, { strategy: 0, warmUpPeriodSec: 10 }],
  ['system', { qps: 100 }, { grade: 1, strategy: 0 }],
  ['api', { apiName: 'a', predicateItems: [{ pattern: '/a' }] }, { limitApp: 'default' }],
])('a %s rule %j loses the fields %j', (kind, rule, copied) => {
  const given = { ...rule, ...copied }
  expect(readSentinelRules(kind, [given])).toStrictEqual([rule])
  expect(ignoredSentinelFields(kind, given)).toEqual(Object.keys(copied))
  expect(ignoredSentinelFields(kind, rule)).toEqual([])
})

test('names a field inside an object, and neither nulls nor ids', () => {
  const rule = { ...FLOW, paramIdx: 0, clusterConfig: { flowId: 1 } }
  const given = { ...rule, clusterConfig: { flowId: 1, strategy: 0, resourceTimeout: null } }
  expect(readSentinelRules('param', [given])).toStrictEqual([rule])
  expect(ignoredSentinelFields('param', { rule: given })).toEqual(['clusterConfig.strategy'])
  expect(ignoredSentinelFields('gateway', { ...FLOW, id: 1 })).toEqual([])
})

test.each<[SentinelRuleKind, object, string]>([
  ['gateway', { ...FLOW, limitApps: 'default' }, '"limitApps" is unknown'],
  ['gateway', { ...FLOW, ...COPIED, intervalSecs: 2 }, 'you may mean "intervalSec"'],
  ['gateway', { ...FLOW, paramItem: { limitApp: 'a' } }, '"paramItem.limitApp" is unknown'],
  ['gateway', { ...FLOW, timeWindow: 10 }, 'it belongs to degrade rules'],
  ['gateway', { ...FLOW, paramIdx: 0 }, 'it belongs to param rules'],
  ['flow', { ...FLOW, warmUpPeriodSec: 10, timeWindow: 10 }, 'it belongs to degrade rules'],
  ['flow', { ...FLOW, intervalSec: 60 }, 'it belongs to gateway rules'],
  ['authority', { ...FLOW, ...COPIED }, '"count" is unknown'],
])('refuses as a %s rule %j', (kind, rule, message) => {
  expect(() => readSentinelRules(kind, [rule])).toThrow(message)
})
