import { expect, test } from 'vitest'
import type { Json } from './answer.ts'
import { normalize } from './normalize.ts'

const NOW_MS = 1_800_000_000_000
const NAMES = new Map([
  ['20123', 'http port'],
  ['0.5.0', 'version'],
  ['vm', 'host name'],
])

function normalized(body: Json, call = 'native: GET /a'): Json {
  return normalize(call, { status: 200, headers: {}, body }, { nowMs: NOW_MS, names: NAMES }).body
}

test('keeps the type and the unit of a time', () => {
  expect(normalized([NOW_MS + 5, NOW_MS / 1_000, `${NOW_MS}`, NOW_MS * 1e6])).toEqual([
    '<number: time in ms>',
    '<number: time in s>',
    '<time in ms>',
    '<number: time in ns>',
  ])
})

test('replaces the host name only as a whole word', () => {
  expect(normalized(['http://vm:80', '109rx5hvmdc.b.n1'])).toEqual([
    'http://<host name>:80',
    '<resume token>',
  ])
})

test('keeps other numbers, also times that are far from the run', () => {
  const body = [0, 8_080, 90_000, 1_690_000_000_000, '120123']
  expect(normalized(body)).toEqual(body)
})

test('keeps an error code that equals a port', () => {
  expect(normalized({ code: 20_123, port: 20_123 })).toEqual({
    code: 20_123,
    port: '<number: http port>',
  })
})

test('replaces only the volatile part of a text or a key', () => {
  expect(normalized({ '127.0.0.1:20123': 'Rollcall 0.5.0 at 2027-01-15T08:00:00.000Z' })).toEqual({
    '127.0.0.1:<http port>': 'Rollcall <version> at <ISO time>',
  })
})

test('keeps the type of a value at a volatile place', () => {
  const body = [{ tookMs: 7 }, { tookMs: '7' }, { tookMs: null }, { ttlMs: 7 }]
  expect(normalized(body)).toEqual([
    { tookMs: '<number: duration>' },
    { tookMs: '<string: duration>' },
    { tookMs: null },
    { ttlMs: 7 },
  ])
})

test('sorts a list only in the calls for which its order is random', () => {
  const body = { answers: ['b', 'a'] }
  expect(normalized(body, 'dns: DNS A web')).toEqual({ answers: ['a', 'b'] })
  expect(normalized(body)).toEqual(body)
})

test('omits only the removals from a delta of Eureka', () => {
  const [added, deleted] = [{ actionType: 'ADDED' }, { actionType: 'DELETED' }]
  const body = { application: [added, deleted] }
  expect(normalized(body, 'eureka: GET /eureka/apps/delta')).toEqual({ application: [added] })
  expect(normalized(body, 'eureka: GET /eureka/apps')).toEqual(body)
})
