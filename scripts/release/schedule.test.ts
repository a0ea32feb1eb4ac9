import { setImmediate } from 'node:timers/promises'
import { deferred } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { runSteps } from './schedule.ts'
import type { Step } from './steps.ts'

/** A step with an uppercase name needs the whole machine. */
function setUp(names: string) {
  const steps = names
    .split(' ')
    .map((name) => ({ name, sharesMachine: name === name.toLowerCase() }) as Step)
  const ends = new Map<string, () => void>()
  const stop = new AbortController()
  const run = ({ name }: Step) => {
    const { promise, resolve } = deferred()
    ends.set(name, resolve)
    return promise
  }
  const done = runSteps(steps, run, { jobs: 2, stop: stop.signal })
  /** Ends a step, and returns the steps that run afterwards. */
  const end = async (name: string) => {
    ends.get(name)?.()
    ends.delete(name)
    await setImmediate()
    return [...ends.keys()]
  }
  return { stop, done, end, running: () => [...ends.keys()] }
}

test('steps share the machine up to the number of jobs, and an exclusive step runs alone', async () => {
  const { done, end, running } = setUp('A b c d E f')
  expect(running()).toEqual(['A'])
  expect(await end('A')).toEqual(['b', 'c'])
  expect(await end('c')).toEqual(['b', 'd'])
  expect(await end('b')).toEqual(['d'])
  expect(await end('d')).toEqual(['E'])
  expect(await end('E')).toEqual(['f'])
  await end('f')
  await done
})

test('after a stop, no step starts, and the schedule ends with its last running step', async () => {
  const { stop, done, end } = setUp('a b c')
  let isDone = false
  void done.then(() => (isDone = true))
  stop.abort()
  expect([await end('a'), isDone]).toEqual([['b'], false])
  expect([await end('b'), isDone]).toEqual([[], true])
})
