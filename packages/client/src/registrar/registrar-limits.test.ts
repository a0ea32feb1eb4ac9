import { start } from '@rollcall/runtime'
import { FakeClock, instanceOf, StandIn, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Registrar, RollcallClient } from '../index.ts'
import { json, problem } from '../testing/stand-in.ts'

// Fake time runs ahead of the sockets, which must cause neither timeouts nor renewals.
const HOUR_MS = 3_600_000

test('waits out a rate limit, and keeps an instance whose room was taken after it lapsed', async () => {
  const refusals = [
    { code: 'rate_limited', details: { retryAfterMs: 60_000 } },
    undefined,
    { code: 'limit_exceeded', details: { what: 'instances' } },
    { code: 'engine_full' },
  ]
  await using far = await StandIn.open((_, response) => {
    const refusal = refusals.shift()
    if (refusal) problem(response, 429, refusal)
    else json(response, 201, instanceOf({ id: 'a', ttlMs: 24 * HOUR_MS }))
  })
  const clock = new FakeClock()
  await using client = new RollcallClient({ servers: [far.url], clock, timeoutMs: HOUR_MS })
  const timesMs = [clock.monotonicMs()]
  const onRegistered = () => timesMs.push(clock.monotonicMs())
  const registrar = new Registrar({ client, clock, onRegistered })
  await using _running = start(registrar)
  const registered = (count: number) =>
    until('it is registered', async () => {
      await clock.advance(5_000)
      return timesMs[count]
    })

  const registration = { service: 'orders', id: 'a', body: { addresses: ['http://h:80'] } }
  registrar.put(registration)
  expect(await registered(1)).toBeGreaterThanOrEqual((timesMs[0] ?? 0) + 60_000)
  registrar.repeat(registration)
  await registered(2)
  expect(far.seen).toHaveLength(5)
})
