import { byRun } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { CALLERS } from '../../../security/index.ts'
import { setUpApp, setUpPlane } from '../../../testing/index.ts'
import { AnswerCache } from './answer-cache.ts'
import { instanceFilter } from '../requests/instance-filter.ts'
import { ServiceBodies } from './service-bodies.ts'

function setUp() {
  const t = setUpPlane()
  t.register()
  const bodies = new ServiceBodies(new AnswerCache(t.clock, 64 * 1_024 * 1_024))
  const read = (value: string) =>
    bodies.get(t.plane, { env: 'default', service: 'web' }, instanceFilter({ 'metadata.k': value }))
  return { ...t, read }
}

test('encodes a body once per change', () => {
  const { read, register } = setUp()
  const first = read('a')
  expect(read('a')).toBe(first)
  register({}, { weight: 2 })
  expect(read('a')).not.toBe(first)
})

test('does not give a cached body to a caller that may not read it', async () => {
  await using t = await setUpApp()
  t.register()
  const bodies = new ServiceBodies(t.options.answers)
  const key = { env: 'default', service: 'web' }
  const readAs = (caller: keyof typeof CALLERS) =>
    bodies.get(t.operationsOf(CALLERS[caller]).instances, key, instanceFilter({}))
  expect(readAs('root')).toMatchObject({ known: true })
  expect(() => readAs('anonymous')).toThrow('may not read the service "web"')
})

const LONG_FILTERS = ['long filters', 1_000, 40_000] as const

test.each(
  byRun<(readonly [string, number, number])[]>(
    [LONG_FILTERS],
    [['many short filters', 70_000, 0], LONG_FILTERS],
  ),
)('%s cannot exhaust the memory, since the cache drops old entries', (_, count, length) => {
  const { read } = setUp()
  const first = read('first')
  const padding = 'x'.repeat(length)
  for (let n = 0; n < count; n += 1) void read(`${n}${padding}`)
  expect(read('first')).not.toBe(first)
})
