import { expect, test } from 'vitest'
import { FakeClock } from './testing/fake-clock.ts'
import { deferred, within } from './waiting.ts'

test('passes on the result or the error of work that ends in time, and leaves no timer', async () => {
  const limit = { clock: new FakeClock(), ms: 100 }

  expect(await within(Promise.resolve('done'), limit)).toBe('done')
  await expect(within(Promise.reject(new Error('broken')), limit)).rejects.toThrow('broken')

  expect(limit.clock.pending).toBe(0)
})

test('gives up at the time limit, and not before', async () => {
  const clock = new FakeClock()
  const [punctual, late] = [deferred<string>(), deferred<string>()]
  const results = [punctual, late].map(({ promise }) => within(promise, { clock, ms: 100 }))

  await clock.advance(99)
  punctual.resolve('punctual')
  await clock.advance(0)
  await clock.advance(1)
  late.resolve('late')

  expect(await Promise.all(results)).toEqual(['punctual', undefined])
})

test('does not keep the process alive for a limit in the background', () => {
  const clock = new FakeClock()

  void within(deferred().promise, { clock, ms: 100, kind: 'background' })

  expect(clock.pending).toBe(0)
})
