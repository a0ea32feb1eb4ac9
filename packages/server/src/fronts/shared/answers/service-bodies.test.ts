import { expect, test } from 'vitest'
import { CALLERS } from '../../../security/index.ts'
import { setUpApp } from '../../../testing/index.ts'
import { instanceFilter } from '../requests/instance-filter.ts'
import { ServiceBodies } from './service-bodies.ts'
import { expectEviction, setUp } from '../testing/cached-bodies.ts'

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

test('long filters cannot exhaust the memory, since the cache drops old entries', () => {
  expectEviction(1_000, 40_000)
})
