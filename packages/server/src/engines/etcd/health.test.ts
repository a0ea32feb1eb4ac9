import { silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { EtcdFailure, type FailureKind } from './client/etcd-failure.ts'
import { Health, type HealthOptions } from './health.ts'

/** Returns a running `Health` whose checks all fail in the same way. */
async function setUp(kind: FailureKind, refusal?: string) {
  const clock = new FakeClock()
  const client = { call: () => Promise.reject(new EtcdFailure(kind, 'for the test')) }
  const local = { keyspace: {}, refreshLane: () => {} }
  const parts = { client, local, clock, log: silentLog, refusal: () => refusal }
  const health = new Health(parts as unknown as HealthOptions)
  const running = start(health)
  onTestFinished(async () => running[Symbol.asyncDispose]())
  await clock.advance(0)
  return { clock, health }
}

test('a commit that has waited for an election ends the refusal of writes at once', async () => {
  const { clock, health } = await setUp('no_answer')
  await clock.advance(1_500)
  expect(health.broken).toContain('does not answer')
  health.noteCommit()
  expect(health.broken).toBeUndefined()
})

test('checks that time out between successful commits do not stop writes', async () => {
  const { clock, health } = await setUp('no_answer')
  await clock.advance(500)
  for (let second = 0; second < 5; second += 1) {
    health.noteCommit()
    await clock.advance(1_000)
    expect(health.broken).toBeUndefined()
  }
  await clock.advance(1_000)
  expect(health.broken).toContain('does not answer')
})

test.each([
  ['denied', undefined, 'denied access'],
  ['no_answer', 'Another catalog exists.', 'Another catalog exists.'],
] as const)('a late commit keeps a refusal with another cause: %s', async (kind, refusal, text) => {
  const { clock, health } = await setUp(kind, refusal)
  await clock.advance(1_500)
  health.noteCommit()
  expect(health.broken).toContain(text)
})
