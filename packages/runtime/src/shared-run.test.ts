import { expect, test } from 'vitest'
import { SharedRun } from './shared-run.ts'
import { deferred } from './waiting.ts'

test('callers that arrive during a run share the next run', async () => {
  const begun = deferred()
  const released = deferred()
  let runs = 0
  const shared = new SharedRun(async () => {
    runs += 1
    begun.resolve()
    await released.promise
  })
  const early = [shared.request(), shared.request()]
  await begun.promise
  const late = [shared.request(), shared.request()]
  expect(runs).toBe(1)
  released.resolve()
  await shared.idle()
  expect(runs).toBe(2)
  await Promise.all([...early, ...late])
})

test('a failed run rejects its own callers only', async () => {
  let runs = 0
  const shared = new SharedRun(async () => {
    runs += 1
    if (runs === 1) throw new Error('first')
  })
  await expect(shared.request()).rejects.toThrow('first')
  await expect(shared.request()).resolves.toBeUndefined()
})
