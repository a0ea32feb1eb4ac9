import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { start, silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { TrafficPlans } from '../fronts/bilibili/index.ts'
import { soon } from '../testing/index.ts'
import { followTrafficPlans } from './traffic-plan-file.ts'

const KEY = { env: 'e', service: 'a' }

function planOf(weight: number): string {
  const clients = { z: { zones: { z: { weight } } } }
  return JSON.stringify({ appid: 'a', env: 'e', clients })
}

async function setUp(atStart?: string) {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-plans-'))
  const path = join(folder, 'scheduler.json')
  const lines: string[] = []
  const record = (level: string) => (facts: object) => {
    lines.push(
      `${level} ${'reason' in facts ? String(facts.reason).split(' ', 2).join(' ') : ''}`.trim(),
    )
  }
  const log = { ...silentLog, info: record('info'), warn: record('warn') }
  const clock = new FakeClock()
  if (atStart !== undefined) await writeFile(path, atStart)
  const plans = new TrafficPlans()
  const file = await followTrafficPlans(plans, path, { clock, log })
  return {
    path,
    lines,
    clock,
    file,
    /** A change is read once two looks have seen it. */
    look: () => file.look().then(() => file.look()),
    weight: () => /"weight":(\d+)/.exec(plans.get(KEY) ?? '')?.[1],
    /** Replaces the file atomically, like editors and deployments. */
    async write(text: string) {
      await writeFile(`${path}.new`, text)
      await rename(`${path}.new`, path)
    },
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true }),
  }
}

test('without a file, there are no plans and no log lines', async () => {
  await using s = await setUp()
  await s.look()
  expect([s.weight(), s.lines]).toEqual([undefined, []])
})

test('plans follow the changes of the file', async () => {
  await using s = await setUp()
  await s.write(planOf(1))
  await s.look()
  expect(s.weight()).toBe('1')
  await s.look()
  await s.write(planOf(2))
  await s.look()
  expect(s.weight()).toBe('2')
  await rm(s.path)
  await s.look()
  expect([s.weight(), s.lines]).toEqual([undefined, ['info', 'info', 'info']])
})

test('logs an invalid file once and keeps the current plans', async () => {
  await using s = await setUp()
  await s.write(planOf(1))
  await s.look()
  await s.write('{"appid":"a"}')
  await s.look()
  await s.look()
  expect([s.weight(), s.lines]).toEqual(['1', ['info', 'warn plan 0.env']])
  await s.write(planOf(3))
  await s.look()
  expect([s.weight(), s.lines.length]).toEqual(['3', 3])
})

test('logs an unreadable file once', async () => {
  await using s = await setUp(planOf(1))
  const log = { ...silentLog, warn: () => s.lines.push('warn') }
  const path = join(s.path, 'below-a-file')
  const file = await followTrafficPlans(new TrafficPlans(), path, { clock: s.clock, log })
  await file.look()
  await file.look()
  expect(s.lines).toEqual(['info', 'warn'])
})

test('starts without plans if the file is invalid, and reads it once it is corrected', async () => {
  await using s = await setUp('{"appid":"a"}')
  expect([s.weight(), s.lines]).toEqual([undefined, ['warn plan 0.env']])
  await s.write(planOf(1))
  await s.look()
  expect(s.weight()).toBe('1')
})

test('reads the file at the start, and follows it while it runs', async () => {
  await using s = await setUp(planOf(1))
  const running = start(s.file)
  await soon('the first plan is read', () => s.weight() === '1')
  await s.write(planOf(2))
  await soon('the second plan is read', () => {
    s.clock.advanceNow(2_000)
    return s.weight() === '2'
  })
  await running[Symbol.asyncDispose]()
})
