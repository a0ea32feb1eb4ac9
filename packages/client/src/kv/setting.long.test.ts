import { silentLog } from '@rollcall/runtime'
import { FakeClock, StandIn, until } from '@rollcall/runtime/testing'
import { setUpApp } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { connect, RollcallClient, type SettingOptions } from '../index.ts'
import { problem, send } from '../testing/stand-in.ts'
import { Setting } from './setting.ts'

const KEY = 'billing.json'

function positive(json: unknown): number {
  if (typeof json === 'number' && json > 0) return json
  throw new Error('It must be positive.')
}

function heardOf(setting: Setting<number>) {
  const heard: unknown[] = []
  setting.on('change', (value) => heard.push(value))
  setting.on('problem', ({ code }) => heard.push(code))
  return heard
}

async function setUp() {
  const t = await setUpApp()
  const { port } = await t.listen()
  const warnings: string[] = []
  const log = { ...silentLog, warn: (_: unknown, message: string) => warnings.push(message) }
  const registry = connect({ server: `127.0.0.1:${port}`, log })
  const { kv, kvHistory } = t.catalog.catalog
  return {
    t,
    kv,
    kvHistory,
    warnings,
    registry,
    put: (text: string | Uint8Array, key = KEY) => kv.put(key, Buffer.from(text)),
    open: (options: SettingOptions<number> = {}) =>
      registry.setting(KEY, { parse: positive, ...options }),
    async [Symbol.asyncDispose]() {
      await registry.close()
      await t[Symbol.asyncDispose]()
    },
  }
}

/** A registry whose answers and time a test controls. */
async function setUpFar() {
  const far = await StandIn.open((_, response) => problem(response, 503, { code: 'unavailable' }))
  const clock = new FakeClock()
  const client = new RollcallClient({ servers: [far.url], clock, timeoutMs: 1e9 })
  const closing = new AbortController()
  const parts = { kv: client.kv, clock, log: silentLog, timeoutMs: 1_000, closing: closing.signal }
  const passing = <T>(what: string, read: () => T | undefined) =>
    until(what, () => clock.advance(1_000).then(read))
  return {
    far,
    passing,
    async open(options: SettingOptions<number>) {
      let isSettled: true | undefined
      const opened = Setting.open(KEY, options, parts)
      void Promise.allSettled([opened]).then(() => (isSettled = true))
      await passing('it has settled', () => isSettled)
      return await opened
    },
    serve(text: string) {
      const entries = [{ key: KEY, valueBase64: btoa(text), modRevision: 1, createRevision: 1 }]
      const data = { revision: 1, prefix: KEY, entries, more: false }
      far.script = (_, response) => send(response, { event: 'kv-snapshot', data })
      far.cut()
    },
    async [Symbol.asyncDispose]() {
      closing.abort()
      await client.close()
      await far[Symbol.asyncDispose]()
    },
  }
}

test('follows good edits of its own key, and keeps its value through broken ones', async () => {
  await using s = await setUp()
  await s.put('1')
  const setting = await s.open()
  setting.on('change', () => Promise.reject(new Error('harms no other listener')) as never)
  const heard = heardOf(setting)
  await s.put('9', `${KEY}.bak`)
  for (const text of ['1', '2', '-1', Buffer.from([0xff]), '{"secret']) await s.put(text)
  await until('all came', () => heard[4])
  expect([setting.value, setting.problem?.message]).toEqual([
    2,
    expect.stringMatching(
      /^The value of "billing.json" at revision 7 is not valid\. It is not JSON: expected a closing quote in line 1/,
    ),
  ])
  await s.kv.delete(KEY)
  await s.put('\uFEFF3')
  await until('all came', () => heard[6])
  expect(heard).toEqual([1, 2, ...Array(3).fill('invalid_argument'), 'key_not_found', 3])
  expect(setting.problem).toBeUndefined()
  expect(s.warnings).toEqual(Array(4).fill('a setting keeps its last good value'))
})

test('has its default before the key exists and after a delete, but not after a restore', async () => {
  await using s = await setUp()
  const { engine, clock } = s.t.catalog
  await s.put('0', 'other')
  const backup = await engine.snapshot()
  const setting = await s.open({ default: 5 })
  const heard = heardOf(setting)
  await s.put('1')
  await s.kv.delete(KEY)
  await s.put('2')
  await until('all came', () => heard[3])
  await engine.restore(backup, new AbortController().signal)
  await clock.advance(10_000)
  await until('the restore came', () => heard[4])
  expect([setting.value, heard]).toEqual([2, [5, 1, 5, 2, 'key_not_found']])
})

test('starts after a broken edit with the last good version, or its default, or throws', async () => {
  await using s = await setUp()
  await expect(s.open()).rejects.toMatchObject({ code: 'key_not_found' })
  await s.put('-1')
  await expect(s.open()).rejects.toThrow('is not valid. It must be positive.')
  expect(heardOf(await s.open({ default: 5 }))).toEqual([5, 'invalid_argument'])
  await s.kvHistory.keep('', 9)
  for (const text of ['1', '2', '-2', '{']) await s.put(text)
  expect(heardOf(await s.open({ default: 5 }))).toEqual([2, 'invalid_argument'])
})

test('ends its watch when it or the registry is closed', async () => {
  await using s = await setUp()
  const [first] = [await s.open({ default: 1 }), await s.open({ default: 2 })]
  first.close()
  await s.t.untilWaiting(1)
  await s.registry.close()
  await s.t.untilWaiting(0)
  await expect(s.open({ default: 1 })).rejects.toThrow('This client was closed.')
})

test('starts in an outage with its default, and survives a lost connection and a refusal', async () => {
  await using s = await setUpFar()
  await expect(s.open({})).rejects.toMatchObject({ code: 'unavailable' })
  const heard = heardOf(await s.open({ default: 5 }))
  s.serve('1')
  await s.passing('the value came', () => heard[2])
  const count = s.far.seen.length
  s.serve('1')
  await s.passing('it has asked again', () => s.far.seen[count])
  s.far.script = (_, response) => problem(response, 403, { code: 'forbidden' })
  s.far.cut()
  await s.passing('it is refused', () => heard[3])
  s.serve('2')
  await s.passing('the value came', () => heard[4])
  expect(heard).toEqual([5, 'unavailable', 1, 'forbidden', 2])
})

test('throws a refusal at its start, despite a default', async () => {
  await using far = await StandIn.open((_, response) => {
    problem(response, 403, { code: 'forbidden' })
  })
  await using registry = connect(`127.0.0.1:${far.port}`)
  await expect(registry.setting(KEY, { default: 1 })).rejects.toMatchObject({ code: 'forbidden' })
})
