import { RegistryError } from '@rollcall/protocol'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { retryChange } from './retry-change.ts'

const unavailable = (reason: string) =>
  new RegistryError('unavailable', reason, { details: { reason } })

/** Runs a change that fails with `refusal` for `failsForMs`, and returns how and when it has ended. */
async function outcomeOf(refusal: Error, failsForMs = Infinity) {
  const clock = new FakeClock()
  await clock.advance(1_000)
  const startMs = clock.monotonicMs()
  const elapsedMs = () => clock.monotonicMs() - startMs
  const change = () =>
    elapsedMs() < failsForMs ? Promise.reject(refusal) : Promise.resolve('done')
  const outcome = retryChange(change, clock)
    .catch((failure: unknown) => failure)
    .then((result) => [result, elapsedMs()])
  await clock.advance(0)
  await clock.advance(60_000)
  return await outcome
}

test('waits for the five seconds in which etcd distrusts a member that has just connected', async () => {
  expect(await outcomeOf(unavailable('unhealthy'), 5_000)).toEqual(['done', 5_000])
})

test.each([
  [new RegistryError('last_voter', 'the last voter'), 0],
  [unavailable('unhealthy'), 8_000],
  [unavailable('no_answer'), 8_000],
  [unavailable('change_in_progress'), 20_000],
])('reports %s after %i ms', async (error, afterMs) => {
  expect(await outcomeOf(error)).toEqual([error, afterMs])
})
