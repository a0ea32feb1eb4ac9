import type { Check } from '@rollcall/protocol'
import { seededRandom } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { planCheck } from './plan.ts'
import { problem, type Problem } from './problem.ts'
import { CheckRunner, type CheckOptions } from './runner.ts'

/** The path of a check selects its result. */
function setUp() {
  const clock = new FakeClock()
  const results = new Map<string, Problem | 'hangs' | undefined>()
  const calls: { path: string; atMs: number }[] = []
  const changes: string[] = []
  const startMs = clock.monotonicMs()
  const runner = new CheckRunner<string>({
    clock,
    random: seededRandom(1),
    onChange: (key, { parts: _parts, ...health }) =>
      changes.push([key, ...Object.values(health)].join(' ')),
    prober: {
      probe: ({ subject }) => {
        const path = subject.kind === 'command' ? '' : subject.path
        calls.push({ path, atMs: clock.monotonicMs() - startMs })
        const result = results.get(path)
        return result === 'hangs' ? new Promise(() => {}) : Promise.resolve(result)
      },
    },
  })
  const set = (key: string, checks: Check[], options?: CheckOptions) => {
    const planned = checks.map((check) => planCheck({ intervalMs: 1_000, ...check }, 'tcp://h:1'))
    runner.set(key, planned, options)
  }
  /** Runs one round for each result of `/a`, and returns the statuses. */
  const rounds = async (...each: (Problem | undefined)[]) => {
    const statuses = []
    for (const result of each) {
      results.set('/a', result)
      await clock.advance(calls.length === 0 ? 500 : 1_000)
      statuses.push(runner.healthOf('web')?.status)
    }
    return statuses.join(' ')
  }
  return { clock, results, calls, changes, runner, set, rounds }
}

const A = { target: 'http:/a' }
const BAD = problem('bad')
const OK = undefined

test('the status follows the thresholds, and only changes are reported', async () => {
  const { set, rounds, changes } = setUp()
  set('web', [{ ...A, failures: 3, successes: 2 }])
  expect(await rounds(OK, BAD, BAD, OK, BAD, BAD, BAD)).toBe('up up up up up up down')
  expect(await rounds(OK, problem('worse'), OK, OK)).toBe('down down down up')
  expect(changes).toEqual(['web up', 'web down bad', 'web down worse', 'web up'])
})

test('an instance that has never passed is starting, then down', async () => {
  const { set, rounds, changes } = setUp()
  set('web', [A])
  expect(await rounds(BAD, BAD, BAD, OK)).toBe('starting down down up')
  expect(changes).toEqual(['web starting bad', 'web down bad', 'web up'])
})

test('a lack of sockets in this process changes nothing', async () => {
  const { set, rounds } = setUp()
  const own = { ...BAD, isOwnFault: true }
  set('web', [A], { from: { status: 'up' } })
  expect(await rounds(own, own, own, BAD, BAD)).toBe('up up up up down')
})

test('an instance is up only while all of its checks are', async () => {
  const { set, rounds } = setUp()
  set('web', [{ target: 'http:/b' }, { ...A, failures: 1 }])
  expect(await rounds(BAD, OK, BAD)).toBe('down up down')
})

test('the same checks keep their count, and other checks keep the status', async () => {
  const { set, rounds, runner } = setUp()
  set('web', [A])
  await rounds(OK, BAD)
  set('web', [A])
  expect(await rounds(BAD)).toBe('down')
  set('web', [{ target: 'http:/b' }])
  expect(runner.healthOf('web')?.status).toBe('down')
  expect(await rounds(BAD)).toBe('up')
})

test('many checks are spread over their interval, and those that hang delay no other', async () => {
  const { set, results, calls, clock } = setUp()
  results.set('/hung', 'hangs')
  for (let n = 0; n < 1_500; n += 1) set(`hung-${n}`, [{ target: 'http:/hung' }])
  set('web', [A])
  await clock.advance(2_999)
  expect(calls.filter(({ atMs }) => atMs < 100).length).toBeLessThan(200)
  expect(calls.filter(({ path }) => path === '/hung')).toHaveLength(1_500)
  expect(calls.filter(({ path }) => path === '/a')).toHaveLength(3)
})

test('nothing runs after delete and close', async () => {
  const { set, runner, clock, calls } = setUp()
  set('web', [A])
  set('db', [A])
  runner.delete('web')
  await clock.advance(500)
  runner.close()
  set('late', [A])
  expect([calls.length, clock.pending]).toEqual([1, 0])
})

test('a warning counts as a success, and each check can have its own health', async () => {
  const { set, rounds, runner } = setUp()
  const parts = [{ status: 'up' }, { status: 'down', reason: 'before' }] as const
  const checks = [
    { ...A, failures: 2 },
    { target: 'http:/b', successes: 9 },
  ]
  set('web', checks, { from: { ...parts[1], parts }, hasParts: true })
  await rounds(BAD, { ...problem('busy'), isWarning: true }, BAD)
  expect(runner.healthOf('web')?.parts).toEqual([{ status: 'up', warning: 'busy' }, parts[1]])
})
