import { silentLog } from '@rollcall/runtime'
import { StandIn } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { Registrar, RollcallClient } from '../index.ts'
import { json } from '../testing/stand-in.ts'

async function setUp() {
  const far = await StandIn.open((_, response) => {
    json(response, 200, { entries: [], services: [], next: null, revision: 1 })
  })
  const reasons: unknown[] = []
  const log = { ...silentLog, warn: ({ reason }: { reason?: unknown }) => reasons.push(reason) }
  const client = new RollcallClient({ servers: [far.url], log })
  return {
    client,
    log,
    reasons,
    async [Symbol.asyncDispose]() {
      await client.close()
      await far[Symbol.asyncDispose]()
    },
  }
}

test('warns once about each unknown option, and still makes the call', async () => {
  await using s = await setUp()
  const wrong = { prefx: 'a', other: undefined } as never
  expect(await s.client.kv.every(wrong).next()).toMatchObject({ done: true })
  expect(await s.client.kv.list(wrong)).toMatchObject({ revision: 1 })
  await s.client.kv.list('a' as never)
  await s.client.kv.list({ prefix: 'a', limit: 1 })
  await s.client.services({ hostname: 'a' } as never)
  expect(new Registrar({ client: s.client, log: s.log, onlost: 1 } as never)).toBeDefined()
  expect(s.reasons).toEqual([
    'kv.every() has no option "prefx". Did you mean "prefix"?',
    expect.stringMatching(/^kv.list\(\) takes an object of options, not a string\. It has: /),
    'services() has no option "hostname". It has: env, zone, status, tag, version, metadata, prefix, limit, cursor.',
    'new Registrar() has no option "onlost". Did you mean "onLost"?',
  ])
})

test('warns at most 100 times', async () => {
  await using s = await setUp()
  await s.client.kv.list(Array.from({ length: 200 }, () => 1) as never)
  expect(s.reasons).toHaveLength(100)
})

test('a client without a log warns on the console', async () => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  await new RollcallClient({ server: 'http://127.0.0.1:1' } as never).close()
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/Did you mean ."servers/)]])
})
