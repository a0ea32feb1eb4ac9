import { limitExceeded, LIMIT_NAMES, SHARE_NAMES } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { parseAccessFile } from './access-file.ts'
import { isOverLimit, overLimit } from './principal-limits.ts'

const limitsIn = (text: string) =>
  parseAccessFile('a.yaml', `principals: { pay: { limits: { ${text} } } }`).principals.get('pay')
    ?.limits

test.each([
  ['', undefined],
  ['instances: 0, watchers: 25', { instances: 0, watchers: 25 }],
  ['writesPerSecond: 1', { writesPerSecond: 1 }],
  ['keyBytes: 100', { keyBytes: 100 }],
  ['keyBytes: 2KiB', { keyBytes: 2_048 }],
  ['keyBytes: 10 MiB', { keyBytes: 10_485_760 }],
  ['keyBytes: 1GiB', { keyBytes: 1_073_741_824 }],
])('reads the limits { %s } as %j', (text, limits) => {
  expect(limitsIn(text)).toStrictEqual(limits)
})

const BYTES = 'a whole number of bytes, KiB, MiB or GiB, such as 100MiB'

test.each([
  ['instances', '', 'a whole number'],
  ['instances', '-1', 'a whole number'],
  ['instances', '1.5', 'a whole number'],
  ['watchers', '1234567890123456', 'a whole number'],
  ['writesPerSecond', '0', 'a whole number above 0'],
  ['keyBytes', '1MB', BYTES],
  ['keyBytes', '1.5MiB', BYTES],
  ['keyBytes', '9999999999GiB', BYTES],
])('refuses %s: %s', (name, value, form) => {
  expect(() => limitsIn(`${name}: ${value}`)).toThrow(`a.yaml:1: "${name}" must be ${form}.`)
})

test('refuses an unknown limit', () => {
  expect(() => limitsIn('sessions: 1')).toThrow('"limits" has the key "sessions"')
})

test('the refusal names a limit of the file with its value, and a share without one', () => {
  const excess = { principal: 'pay', what: 'instances', limit: 5, actual: 6 } as const
  const start = 'This request would take the principal "pay" over its'
  const remedy = 'cancel instances of the services that it may write'
  expect(overLimit(excess)).toMatchObject({
    message: `${start} limit "instances: 5"; ${remedy}, or ask an operator to raise the limit in the access file.`,
    details: excess,
  })
  expect(overLimit({ ...excess, isShare: true }).message).toBe(
    `${start} share of "instances", which keeps room on the node for others; ${remedy}.`,
  )
})

test('each limit has its own remedy, and a code that says whether a retry helps', () => {
  const names = [...new Set([...LIMIT_NAMES, ...SHARE_NAMES])]
  const errors = names.map((what) => overLimit({ principal: 'p', what, limit: 1, isShare: true }))
  const remedies = errors.flatMap(({ message }) => /; (\w+ .+)\.$/.exec(message)?.[1] ?? [])
  expect(new Set(remedies).size).toBe(names.length)
  const retried = errors.filter(({ code }) => code !== 'limit_exceeded')
  expect(retried.map(({ code, details }) => [details['what'], code])).toEqual([
    ['writesPerSecond', 'rate_limited'],
    ['watchers', 'too_many_watchers'],
    ['searches', 'rate_limited'],
  ])
})

test('tells the limit of a principal from a limit of the node, and from other errors', () => {
  const own = overLimit({ principal: 'pay', what: 'instances', limit: 5 })
  const forbidden = Object.assign(limitExceeded('keys', 1, 2), { details: { principal: 'pay' } })
  const errors = [own, limitExceeded('keys', 1, 2), forbidden, new Error('A bug.')]
  expect(errors.map(isOverLimit)).toEqual([true, false, false, false])
})
