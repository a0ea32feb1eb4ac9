import type { SentinelRuleKind } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { differenceOf, outlineOf } from './rule-difference.ts'
import { rulesIn, setCommand, type RuleList } from './rule-formats.ts'

const A = { resource: 'a', count: 5 }
const B = { resource: 'b', count: 1 }
const DEFAULTS = { grade: 1, limitApp: 'default', strategy: 0, controlBehavior: 0, regex: false }
const inCluster = (flowId: string) => ({ ...A, clusterMode: true, clusterConfig: { flowId } })
const at = (...positions: number[]) => positions.map((paramIdx) => ({ ...A, paramIdx }))
const group = (...paths: string[]) => [
  { apiName: 'g', predicateItems: paths.map((pattern) => ({ pattern })) },
]
type Case = readonly [string, SentinelRuleKind, RuleList, RuleList]

test('the text of rules has no character that a decoding changes', () => {
  const rules = [{ resource: '订单 a+b 100% "\\ 😀', count: 1e21 }]
  const data = setCommand('flow', rules).params?.['data'] ?? ''
  expect(data).toMatch(/^[ -~]+$/)
  expect(data).not.toMatch(/[%+]/)
  expect(JSON.parse(data)).toEqual(rules)
})

test('an answer keeps the digits of a long, and must be a list of objects', () => {
  expect(rulesIn('[{"id":9007199254740993,"resource":"\\"id\\":9007199254740993"}]')).toEqual([
    { id: '9007199254740993', resource: '"id":9007199254740993' },
  ])
  const deep = `[{"a":${'['.repeat(20_000)}${']'.repeat(20_000)}}]`
  for (const text of [deep, '', '<html>', '{}', '[1]', '[null]', '[[]]']) {
    expect(rulesIn(text)).toBeUndefined()
  }
})

test.each<Case>([
  [
    'defaults, order and duplicates',
    'flow',
    [A, B, A],
    [
      { ...B, ...DEFAULTS },
      { ...A, id: 3 },
    ],
  ],
  ['a field without effect', 'flow', [{ ...A, warmUpPeriodSec: 3 }], [A]],
  ['the state of an old breaker', 'degrade', [A], [{ ...A, cut: true, limitApp: 'default' }]],
  ['split system rules', 'system', [{ qps: 9, avgRt: 5 }, { qps: 7 }], [{ avgRt: 5 }, { qps: 7 }]],
  ['garbled names', 'flow', [{ ...A, resource: '订单/1' }], [{ ...A, resource: '??/1' }]],
  ['names in Latin-1', 'flow', [{ ...A, resource: '订单/é' }], [{ ...A, resource: '??/é' }]],
  ['a negative position before the first call', 'param', at(-1, 0), at(0, -1)],
  ['the real position of the last argument', 'param', at(-1), at(2)],
  ['only some real positions', 'param', at(-1, -2, 0), at(0, -2, 2)],
  ['two positions that have become one', 'param', at(0, -1), at(0, 0)],
  ['the real position of duplicates', 'param', at(0, 0, -1, -1), at(0, 0, 2, 2)],
  [
    'all digits of a long',
    'param',
    [{ ...A, durationInSec: '9007199254740993' }],
    rulesIn('[{"resource":"a","durationInSec":9007199254740993,"count":5.0}]') ?? [],
  ],
  [
    'the index of an attribute',
    'gateway',
    [{ ...A, paramItem: {} }],
    [{ ...A, burst: 0, paramItem: { index: 1, parseStrategy: 0 } }],
  ],
  ['its own order of paths', 'api', group('/a', '/b', '/a'), group('/b', '/a')],
  ['its own order of garbled paths', 'api', group('/一b', '/二a'), group('/?a', '/?b')],
])('a client may answer with %s', (_, ...compared) => {
  expect(differenceOf(...compared)).toBeUndefined()
})

test.each<Case>([
  ['lacks flow rule 2 ("b")', 'flow', [A, B], [A]],
  ['has additional flow rules', 'flow', [], [A]],
  ['lacks flow rule 1', 'flow', [A], [{ ...A, controlBehavior: 2 }]],
  ['lacks flow rule 1', 'flow', [{ ...A, regex: true }], [A]],
  ['lacks flow rule 1', 'flow', [{ ...A, resource: '订单' }], [{ ...A, resource: '支付' }]],
  ['lacks flow rule 1', 'flow', [inCluster('9007199254740993')], [inCluster('9007199254740992')]],
  ['lacks param rule 1', 'param', [{ ...A, paramFlowItemList: [{ object: 'x', count: 1 }] }], [A]],
  ['has other system rules', 'system', [{ qps: 9 }], [{ qps: 9 }, { maxThread: 0 }]],
  ['lacks param rule 1', 'param', at(0), at(1)],
  ['lacks param rule 1', 'param', at(0), at(-1)],
  ['lacks param rule 1', 'param', at(-1), at(-2)],
  ['lacks param rule 1', 'param', at(-1), [{ ...B, paramIdx: 0 }]],
  ['lacks param rule 2', 'param', at(0, -1), at(0)],
  ['has additional param rules', 'param', at(-1), at(0, 1)],
  ['has additional param rules', 'param', at(-1), at(-1, 1)],
  ['lacks gateway rule 1', 'gateway', [{ ...A, paramItem: {} }], [A]],
  ['lacks api rule 1 ("g")', 'api', group('/a', '/b'), group('/a')],
])('finds that a machine %s', (reason, ...compared) => {
  expect(differenceOf(...compared)).toContain(reason)
})

test('the outline of rules changes with them, but not with what a client does to them', () => {
  const loaded = (index: number) => ({ ...A, paramItem: { index } })
  expect(outlineOf('gateway', [loaded(0), B])).toBe(outlineOf('gateway', [B, loaded(1)]))
  expect(outlineOf('param', at(-1))).toBe(outlineOf('param', at(2)))
  expect(outlineOf('gateway', [A])).not.toBe(outlineOf('gateway', [B]))
})
