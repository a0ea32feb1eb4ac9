import { seededRandom, silentLog, systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { Calls } from './calls.ts'
import type { Call, HttpTransport } from './http-transport.ts'

test('the compiler rejects a call that disagrees with its declaration', async () => {
  const sent = new Set<string>()
  const call = async ({ method, path }: Call) => ({ body: sent.add(`${method} ${path}`) })
  const transport = { call } as unknown as HttpTransport
  const calls = new Calls({
    transport,
    clock: systemClock,
    random: seededRandom(1),
    log: silentLog,
  })
  const params = { name: 'a/b' }
  const { body } = await calls.read('GET /locks/{name}', { params }, { consistency: 'view' })
  expect([...sent]).toEqual(['GET /registry/v1/locks/a%2Fb?consistency=view'])
  // @ts-expect-error -- The answer has no such field.
  expect(body.holder).toBeUndefined()
  // @ts-expect-error -- The parameter of the path is missing.
  await calls.read('GET /locks/{name}', {}, {})
  // @ts-expect-error -- The route has no such parameter.
  await calls.read('GET /locks', { query: { name: 'a' } }, {})
  // @ts-expect-error -- A token is a number.
  await calls.send('POST /locks/{name}/check', { params, body: { token: '7' } })
  // @ts-expect-error -- A release needs an idempotency key.
  await calls.send('POST /locks/{name}/release', { params, body: { owner: 'a', token: 7 } })
})
