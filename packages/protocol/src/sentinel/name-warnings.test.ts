import { expect, test } from 'vitest'
import { sentinelNameWarnings } from './name-warnings.ts'

test.each(['、', '，', '；', ';', ' ', '\u3000', '\u00A0', '|', '\n', '、 '])(
  'corrects callers that are separated by %j',
  (separator) => {
    const rule = { limitApp: `web,网关${separator}admin${separator}web` }
    expect(sentinelNameWarnings('authority', rule)).toMatchObject([
      { field: 'limitApp', corrections: ['web,网关,admin'] },
    ])
    expect(sentinelNameWarnings('flow', rule)).toMatchObject([
      { corrections: ['web', '网关', 'admin'] },
    ])
  },
)

test.each([
  ['authority', { limitApp: 'a、b,c' }, 'rule blocks "a" and "b". Write "a,b,c".'],
  ['authority', { limitApp: 'a、b', strategy: 1 }, 'does not block "a" or "b". Write "a,b".'],
  ['flow', { limitApp: 'a,b' }, 'does not limit "a" or "b". Write one rule for each caller.'],
  ['flow', { limitApp: 'ｗｅｂ－１,' }, 'does not limit "web-1". Write "web-1".'],
  ['flow', { limitApp: 'a\u00AD' }, 'reads "a<U+00AD>" as the exact name of one caller'],
  ['param', { resource: 'a b\u3000' }, 'resource "a b<U+3000>" ends with whitespace'],
  [
    'flow',
    { refResource: 'a\u200B' },
    'related resource "a<U+200B>" contains an invisible character',
  ],
  ['api', { apiName: ' a' }, 'API group " a" starts with whitespace. Write "a",'],
] as const)('explains the %s rule %j', (kind, rule, message) => {
  expect(sentinelNameWarnings(kind, rule)).toMatchObject([
    { field: Object.keys(rule)[0], message: expect.stringContaining(message) },
  ])
})

test('corrects only the ends of a resource', () => {
  expect(sentinelNameWarnings('flow', { resource: ' a, b ' })[0]?.corrections).toEqual(['a, b'])
})

test.each([
  ['authority', { limitApp: 'a,订单（北京）,10.0.0.1,a,' }],
  ['flow', { limitApp: 'default', resource: 'select a, b' }],
  ['flow', { limitApp: ' ', resource: ' ' }],
  ['degrade', { limitApp: 'a,b' }],
] as const)('has no warning for the %s rule %j', (kind, rule) => {
  expect(sentinelNameWarnings(kind, rule)).toEqual([])
})
