import { expect, test } from 'vitest'
import { RegistryError } from '../errors.ts'
import { readSentinelRules } from './rules.ts'
import type { SentinelRuleKind } from './sentinel.ts'

type Kind = SentinelRuleKind

const FLOW = { resource: '/pay', count: 5 }
const DEGRADE = { ...FLOW, timeWindow: 10 }
const PARAM = { ...FLOW, paramIdx: 0 }
const AUTHORITY = { resource: '/pay', limitApp: 'a,b' }
const EXPORTED = { id: 3, app: 'shop', ip: '10.0.0.1', port: 8719, gmtCreate: 1, gmtModified: null }
/** The original dashboard adds it to rules that ask no token server. */
const IDLE = { clusterMode: false, clusterConfig: { thresholdType: 0, sampleCount: 10 } }

const item = (object: unknown, classType: string) => ({
  ...PARAM,
  paramFlowItemList: [{ object, classType, count: 1 }],
})
const by = (paramItem: object) => ({ ...FLOW, paramItem })
const group = (...predicateItems: object[]) => ({ apiName: 'orders', predicateItems })
const clustered = (clusterConfig: object) => ({ ...FLOW, clusterMode: true, clusterConfig })

function refusalOf(kind: Kind, rules: readonly unknown[]): RegistryError {
  try {
    readSentinelRules(kind, rules)
  } catch (error) {
    if (error instanceof RegistryError) return error
    throw error
  }
  throw new Error('The rules were accepted.')
}

test.each<[Kind, object]>([
  ['flow', { ...FLOW, count: 0.5, id: 7, ...IDLE }],
  ['flow', { ...FLOW, strategy: 0, refResource: '', warmUpPeriodSec: 0, maxQueueingTimeMs: 0 }],
  ['flow', { ...FLOW, grade: 0, controlBehavior: 2 }],
  ['flow', clustered({ flowId: '9223372036854775807' })],
  ['degrade', { ...DEGRADE, rtSlowRequestAmount: 4, limitApp: 'default' }],
  ['degrade', { ...DEGRADE, grade: 2, slowRatioThreshold: 5 }],
  ['system', { qps: -1, avgRt: -1, maxThread: 0, highestCpuUsage: -1, regex: false }],
  ['authority', { ...AUTHORITY, strategy: 1 }],
  ['param', { ...item('', 'java.lang.String'), paramIdx: -1, ...IDLE }],
  ['param', item('-128', 'byte')],
  ['param', item('1.5e3d', 'double')],
  ['gateway', { ...by({}), resourceMode: 1, intervalSec: 60, burst: 2 }],
  ['gateway', by({ parseStrategy: 2, fieldName: 'X-User', pattern: '\\d+', matchStrategy: 2 })],
  ['api', group({ pattern: '/a' }, { pattern: '/b/{id}', matchStrategy: 1 })],
])('keeps the %s rule %j', (kind, rule) => {
  expect(readSentinelRules(kind, [rule])).toEqual([rule])
})

test.each<[Kind, object, object]>([
  ['flow', { ...EXPORTED, ...FLOW, refResource: null, warmUpPeriodSec: null }, FLOW],
  ['flow', { resource: '/pay', count: '5.0', regex: 'false' }, { ...FLOW, regex: false }],
  ['flow', { ...FLOW, regex: 'False' }, { ...FLOW, regex: false }],
  ['degrade', { ...DEGRADE, passCount: 0 }, DEGRADE],
  ['system', { ...EXPORTED, avgLoad: 4 }, { highestSystemLoad: 4 }],
  ['authority', { ...EXPORTED, ...AUTHORITY, rule: AUTHORITY }, AUTHORITY],
  ['param', { ...EXPORTED, rule: { ...PARAM, clusterConfig: null } }, PARAM],
  ['param', item(7, 'int'), item('7', 'int')],
  ['flow', { ...FLOW, id: '09007199254740993' }, { ...FLOW, id: '9007199254740993' }],
  ['gateway', by({ index: 1, parseStrategy: 1, pattern: null }), by({ parseStrategy: 1 })],
  [
    'gateway',
    { ...EXPORTED, ...FLOW, interval: 2, intervalUnit: 1 },
    { ...FLOW, intervalSec: 120 },
  ],
  ['gateway', { ...FLOW, interval: '5', intervalSec: 5 }, { ...FLOW, intervalSec: 5 }],
  ['api', { id: 1, ...group({ pattern: '/a' }) }, group({ pattern: '/a' })],
])('converts the %s rule %j', (kind, rule, stored) => {
  expect(readSentinelRules(kind, [rule])).toStrictEqual([stored])
})

test.each<[Kind, unknown, string]>([
  ['flow', null, 'Rule 1 must be an object, not null.'],
  ['flow', { resource: 'a' }, '"count" is missing'],
  ['flow', { ...FLOW, resource: ' ' }, '"resource" must be a text that is not blank'],
  ['flow', { ...FLOW, count: -1 }, '"count" must be a number of at least 0, not -1'],
  ['flow', { ...FLOW, count: '' }, '"count" must be a number, not ""'],
  ['flow', { ...FLOW, grade: 2 }, '"grade" must be 0 (concurrent calls) or 1 (calls per second)'],
  ['flow', { ...FLOW, grade: 0, controlBehavior: -1 }, '"controlBehavior" must'],
  ['flow', { ...FLOW, grade: 0, controlBehavior: 1, warmUpPeriodSec: 0 }, '"warmUpPeriodSec"'],
  ['flow', { ...FLOW, strategy: 1 }, '"refResource" is missing'],
  ['flow', { ...FLOW, controlBehavior: 3, warmUpPeriodSec: 0 }, '"warmUpPeriodSec" must'],
  ['flow', { ...FLOW, controlBehavior: 2, maxQueueingTimeMs: 0 }, '"maxQueueingTimeMs" must'],
  ['flow', { ...FLOW, maxQueueingTimeMs: 2 ** 31 }, 'up to 2147483647'],
  ['flow', { ...FLOW, controlBehaviour: 1 }, 'you may mean "controlBehavior"'],
  ['flow', { ...FLOW, qps: 1 }, '"qps" is unknown; it belongs to system rules. Remove it, or'],
  ['system', FLOW, 'it belongs to flow, degrade, param and gateway rules'],
  ['flow', { ...FLOW, resourceMode: 0 }, 'it belongs to gateway rules'],
  ['flow', JSON.parse('{"__proto__":{"count":1}}'), '"__proto__" is unknown'],
  ['flow', { ...FLOW, clusterMode: true }, '"clusterConfig" is missing'],
  ['flow', clustered({}), '"clusterConfig.flowId" is missing'],
  ['flow', clustered({ flowId: 2 ** 60 }), 'in quotes'],
  ['flow', clustered({ flowId: 1, sampleCount: 3 }), '"clusterConfig.sampleCount" must divide'],
  ['flow', { ...FLOW, regex: true, controlBehavior: 2 }, '"regex" needs'],
  ['degrade', FLOW, '"timeWindow" is missing'],
  ['degrade', { ...DEGRADE, grade: 1 }, '"count" must be from 0 to 1'],
  ['degrade', { ...DEGRADE, slowRatioThreshold: 50 }, 'from 0 to 1, not 50'],
  ['system', { qps: -1 }, 'Rule 1 sets no limit'],
  ['system', { highestCpuUsage: 80 }, '"highestCpuUsage" must be a number up to 1'],
  ['authority', { resource: 'a' }, '"limitApp" is missing'],
  ['authority', { ...AUTHORITY, limitApp: 'a, b' }, '"limitApp" must separate the callers'],
  ['authority', { ...AUTHORITY, limitApp: 'a，b' }, '"limitApp" must separate the callers'],
  ['flow', { ...FLOW, limitApp: 'a ' }, '"limitApp" must not begin or end with a space'],
  ['param', FLOW, '"paramIdx" is missing'],
  ['param', { count: 6, rule: PARAM }, '"count" has another value inside "rule"'],
  ['param', { ...PARAM, paramFlowItemList: {} }, 'must be a list, not an object'],
  ['param', { ...PARAM, paramFlowItemList: [{ object: 'a' }] }, '[0].count" is missing'],
  ['param', item('128', 'byte'), '"paramFlowItemList[0].object" is not a value of the type byte'],
  ['param', item('x', 'java.lang.Double'), 'is not a value'],
  ['gateway', { ...FLOW, grade: 0, intervalSec: 0 }, '"intervalSec" must'],
  ['gateway', { ...FLOW, interval: 1, intervalUnit: 4 }, '"intervalUnit" must be 0 (seconds)'],
  ['gateway', { ...FLOW, interval: 0 }, '"interval" must be a whole number of at least 1'],
  ['gateway', { ...FLOW, interval: 1, intervalUnit: 1, intervalSec: 1 }, 'another period'],
  ['gateway', { ...FLOW, paramItem: 'ip' }, '"paramItem" must be an object'],
  ['gateway', by({ parseStrategy: 2 }), '"paramItem.fieldName" is missing'],
  ['gateway', by({ pattern: '10.', matchStrategy: 1 }), '"paramItem.matchStrategy" must'],
  ['gateway', by({ pattern: '*', matchStrategy: 2 }), '"paramItem.pattern" is not a Java regular'],
  ['api', FLOW, 'store the list as the right kind'],
  ['api', group(), 'Rule 1 has no paths'],
  ['api', group({}), '"predicateItems[0].pattern" is missing'],
  ['api', group({ pattern: '/a', matchStrategy: 1 }), 'matches no path; end it with /**'],
  ['api', group({ pattern: '/a/**', matchStrategy: 2 }), 'is not a Java regular expression'],
])('refuses the %s rule %j', (kind, rule, message) => {
  expect(refusalOf(kind, [rule]).message).toContain(message)
})

test('accepts the regular expressions of Java, and refuses wildcards and templates', () => {
  const ruleOf = (resource: string) => [{ ...FLOW, resource, regex: true }]
  const valid = [
    '/a/.*',
    '(?i)^a++$',
    '\\Q(*\\E',
    '[a&&[^b]]{2,}?',
    '(?>\\p{Alpha})\\-}',
    '(?<n>a)',
  ]
  for (const pattern of valid) expect(readSentinelRules('flow', ruleOf(pattern))).toHaveLength(1)
  for (const pattern of ['/a/**', '*.html', '/user/{id}', 'get(', '[a', '\\y', '(?i)+', 'a\\']) {
    expect(refusalOf('flow', ruleOf(pattern)).message).toContain('not a Java regular expression')
  }
})

test('names the position of a rule, and refuses a second authority rule of a resource', () => {
  const { message, details } = refusalOf('authority', [AUTHORITY, { ...AUTHORITY, strategy: 1 }])
  expect(message).toContain('Rule 2: "resource" is also that of rule 1')
  expect(details).toMatchObject({ index: 1, field: 'body.rules[1].resource' })
  expect(readSentinelRules('flow', [FLOW, FLOW])).toHaveLength(2)
})

test('refuses the rules of a gateway that would turn off earlier ones', () => {
  const groups = [group({ pattern: '/a' }), group({ pattern: '/b' })]
  expect(refusalOf('api', groups).message).toContain('Rule 2: "apiName" is also that of rule 1')
  const rules = [by({}), by({ parseStrategy: 1 }), { ...FLOW, resourceMode: 1 }]
  expect(readSentinelRules('gateway', rules)).toEqual(rules)
  expect(refusalOf('gateway', [...rules, { ...by({}), resourceMode: 1 }]).message).toContain(
    'Rule 4: "resourceMode" differs from that of rule 1',
  )
})

test('takes 10,000 rules', () => {
  const rules = Array.from({ length: 10_000 }, () => FLOW)
  expect(readSentinelRules('flow', rules)).toHaveLength(10_000)
  expect(refusalOf('flow', [...rules, FLOW]).details).toMatchObject({ what: 'Sentinel rules' })
})
