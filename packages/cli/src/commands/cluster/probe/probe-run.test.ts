import { deferred } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { ProbeRun } from './probe-run.ts'

test('ends after five steps and a short clean-up, even if nothing answers', async () => {
  const clock = new FakeClock()
  const run = new ProbeRun({ clock, stepMs: 5_000, signal: new AbortController().signal })
  const at = { label: 'n1', node: 'n1' }
  const hang = (): Promise<string> => deferred<string>().promise
  run.atEnd(hang)

  const step = run.attempt(at, 'write', hang)
  await clock.advance(24_999)
  expect(run.faults).toEqual([])
  await clock.advance(1)
  expect([await step, run.faults]).toMatchObject([undefined, [{ kind: 'unfinished' }]])

  const ended = run[Symbol.asyncDispose]()
  await clock.advance(3_000)
  await ended
})
