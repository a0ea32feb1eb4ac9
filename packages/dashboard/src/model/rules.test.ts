import { readSentinelRules, type SentinelRule, type SentinelRuleKind } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import {
  labelAt,
  laterIndex,
  mainRuleIndex,
  ruleForm,
  rulesPerCaller,
  withRule,
} from './rule-form.ts'
import { ruleSentence, rulesText } from './rule-sentence.ts'

const BY_ATTRIBUTE = 'Count each value of an attribute'

/** Types into the fields with these labels, one after the other. */
function fill(kind: SentinelRuleKind, rule: SentinelRule, texts: Record<string, string> = {}) {
  const typed: Record<string, string> = {}
  for (const [label, text] of Object.entries(texts)) {
    const field = ruleForm({ kind, rule, typed }).fields.find((one) => one.label === label)
    if (!field) throw new Error(`The form has no field "${label}".`)
    typed[field.key] = text
  }
  const form = ruleForm({ kind, rule, typed })
  const shown = Object.fromEntries(form.fields.map(({ label, text }) => [label, text]))
  return { rule: form.rule, shown }
}

test.each([
  ['flow', { Resource: 'r', Limit: '5' }, { resource: 'r', count: 5 }, 'At most 5 calls a second'],
  [
    'flow',
    { Resource: 'r', Limit: '1', Caller: 'web', 'Above the limit': '2', 'Longest wait (ms)': '80' },
    { resource: 'r', count: 1, limitApp: 'web', controlBehavior: 2, maxQueueingTimeMs: 80 },
    'At most 1 call a second, from web, waiting up to 80 ms',
  ],
  [
    'degrade',
    { Resource: 'r', 'Opens on': '1', 'Errors (%)': '7', 'Stays open (s)': '9' },
    { resource: 'r', grade: 1, count: 0.07, timeWindow: 9 },
    'Blocks for 9 s if over 7% of at least 5 calls in 1000 ms fail',
  ],
  ['system', { 'CPU usage (%)': '80' }, { highestCpuUsage: 0.8 }, 'CPU usage (%): at most 80'],
  [
    'authority',
    { Resource: 'r', Callers: 'web, batch ', 'These callers are': '1' },
    { resource: 'r', limitApp: 'web,batch', strategy: 1 },
    'Blocks web,batch',
  ],
  [
    'param',
    { Resource: 'r', Argument: '0', 'Limit for each value': '0', 'Period (s)': '60' },
    { resource: 'r', paramIdx: 0, count: 0, durationInSec: 60 },
    'At most 0 calls in 60 s for each value of argument 0',
  ],
  [
    'gateway',
    { Resource: 'r', Limit: '5', 'Period (s)': '60', 'Additional calls in a burst': '2' },
    { resource: 'r', count: 5, intervalSec: 60, burst: 2 },
    'At most 5 calls in 60 s to the route, 2 more in a burst',
  ],
  [
    'gateway',
    {
      Resource: 'r',
      'The resource is': '1',
      Limit: '5',
      [BY_ATTRIBUTE]: 'true',
      Attribute: '4',
      'Name of the attribute': 'plan',
      'Only values that match': 'free',
    },
    {
      resource: 'r',
      resourceMode: 1,
      count: 5,
      paramItem: { parseStrategy: 4, fieldName: 'plan', pattern: 'free' },
    },
    'At most 5 calls a second to the API group, for each value of the cookie plan that is free',
  ],
] as const)('a %s form gives a rule that the node accepts: %j', (...row) => {
  const [kind, texts, stored, sentence] = row
  const { rule } = fill(kind, {}, texts)
  expect(readSentinelRules(kind, [rule])).toEqual([stored])
  expect(ruleSentence(kind, rule)).toBe(sentence)
})

test('an edit changes only what was typed, and keeps the fields that the form does not show', () => {
  const clusterConfig = { flowId: '9007199254740993', sampleCount: 5 }
  const rule = { id: 7, resource: 'a\nb', count: 1, warmUpPeriodSec: 3, clusterConfig }
  expect(fill('flow', rule, { Limit: '2.5' }).rule).toEqual({ ...rule, count: 2.5 })
  const texts = { 'Ask a token server': 'true', 'Id at the token server': '9007199254740995' }
  expect(fill('flow', rule, texts).rule).toEqual({
    ...rule,
    clusterMode: true,
    clusterConfig: { flowId: '9007199254740995', sampleCount: 5 },
  })
})

test('a threshold is not carried over to another unit', () => {
  const rule = { resource: 'r', count: 1_000, slowRatioThreshold: 0.57, statIntervalMs: 60_000 }
  expect(fill('degrade', rule).shown).toMatchObject({
    'Slow means above (ms)': '1000',
    'Slow calls (%)': '57',
    'Interval (ms)': '60000',
  })
  const { shown } = fill('degrade', rule, { 'Slow means above (ms)': '900', 'Opens on': '1' })
  expect([shown['Errors (%)'], shown['Slow calls (%)']]).toEqual(['', undefined])
})

test('an empty threshold of a system rule is no limit', () => {
  const { rule, shown } = fill(
    'system',
    { qps: 9, avgRt: -1, maxThread: 4 },
    { 'Incoming calls per second': '' },
  )
  expect(shown['Mean response time (ms)']).toBe('')
  expect(readSentinelRules('system', [rule])).toEqual([{ avgRt: -1, maxThread: 4 }])
})

test("a rule is found after another client's change only if that is unambiguous", () => {
  const limit = (count: number) => ({ resource: 'r', count })
  const [a, b, c] = [limit(1), limit(2), limit(3)]
  const other = { resource: 'other', count: 1 }
  expect(laterIndex([a, b], 1, [other, a, { count: 2, resource: 'r' }])).toBe(2)
  expect(laterIndex([a, b], 1, [c, other, a])).toBe(0)
  expect(laterIndex([a, b], 1, [a, other])).toBe(-1)
  expect(laterIndex([a, b], 1, [c])).toBe(-1)
  expect([withRule([a, b], 0, c), withRule([a], -1, c)]).toEqual([
    [c, b],
    [a, c],
  ])
})

test('a difference shows the fields of a rule whose words have not changed', () => {
  const [same, rule] = [
    { resource: 's', count: 1 },
    { resource: 'r', count: 2 },
  ]
  expect(
    rulesText({ kind: 'flow', before: [same, rule], after: [same, { ...rule, id: 4 }] }),
  ).toEqual([
    's: At most 1 call a second\nr: At most 2 calls a second\n  {"count":2,"resource":"r"}',
    's: At most 1 call a second\nr: At most 2 calls a second\n  {"count":2,"id":4,"resource":"r"}',
  ])
})

test('the limit of a resource is its rule for all calls a second', () => {
  const others = [
    { limitApp: 'web' },
    { grade: 0 },
    { strategy: 1 },
    { regex: true },
    { resource: 's' },
  ]
  const rules = [...others, { grade: 1, limitApp: 'default' }].map((more) => ({
    resource: 'r',
    ...more,
  }))
  expect(['r', 't'].map((name) => mainRuleIndex({ kind: 'flow', rules }, name))).toEqual([5, -1])
})

test('the other buttons of a resource edit its first rule of their kind', () => {
  const rules = [
    { resource: 's' },
    { resource: 'r', regex: true },
    { resource: 'r', limitApp: 'a' },
  ]
  expect(mainRuleIndex({ kind: 'authority', rules }, 'r')).toBe(2)
})

test('only a local flow rule is split by its callers', () => {
  const rule = { resource: 'r ', limitApp: 'a、b' }
  expect(rulesPerCaller('flow', rule)).toEqual(
    ['a', 'b'].map((limitApp) => ({ ...rule, limitApp })),
  )
  expect(rulesPerCaller('authority', rule)).toEqual([rule])
  expect(rulesPerCaller('flow', { ...rule, clusterMode: true })).toHaveLength(1)
})

test('a refused field is named as in the form', () => {
  const { fields } = ruleForm({ kind: 'param', rule: {}, typed: {} })
  const paths = ['', '.count', '.paramFlowItemList[0].object', '.id']
  expect(paths.map((path) => labelAt(`body.rules[12]${path}`, fields))).toEqual([
    'This rule',
    'Limit for each value',
    'Exception 1',
    undefined,
  ])
})

test('the sentence of a rule shows a space that the name of its resource hides', () => {
  expect(ruleSentence('flow', { resource: ' a', count: 1 })).toContain('with its outer spaces')
})

test("an edit keeps the attribute of a gateway's rule, until it is switched off", () => {
  const rule = { resource: 'r', count: 1, paramItem: {} }
  expect(fill('gateway', rule).rule).toEqual(rule)
  expect(ruleSentence('gateway', rule)).toContain('for each client address')
  expect(fill('gateway', rule, { [BY_ATTRIBUTE]: 'false' }).rule).toEqual({
    resource: 'r',
    count: 1,
  })
})

test('an API group is known by its name, and a refusal names its path', () => {
  const group = (apiName: string, pattern: string) => ({
    apiName,
    predicateItems: [{ pattern: '/a' }, { pattern, matchStrategy: 1 }],
  })
  expect(rulesText({ kind: 'api', before: [], after: [group('g', '/b/**')] })[1]).toBe(
    'g: Groups the calls of /a, paths that match /b/**',
  )
  expect(laterIndex([group('g', '/b*')], 0, [group('h', '/b*'), group('g', '/c*')])).toBe(1)
  expect(labelAt('body.rules[0].predicateItems[1].pattern', [])).toBe('Path 2')
})
