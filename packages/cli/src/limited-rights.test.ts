/**
 * The SDK against a node whose access file allows only some services, and changes.
 *
 * @module
 */

import { connect, Registrar, RollcallClient } from '@rollcall/client'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { accessText, setUpApp } from '@rollcall/server/testing'
import { expect, test } from 'vitest'

const allowing = (...prefixes: string[]) =>
  accessText({ team: prefixes.map((prefix) => ({ area: 'services', prefix, may: 'write' })) })
const body = { addresses: ['http://127.0.0.1:1'], ttlMs: 30_000 }

test('a forbidden service is reported once, and the others are registered and renewed', async () => {
  await using t = await setUpApp({ access: allowing('a', 'b', 'c') })
  const { url } = await t.listen()
  const clock = new FakeClock()
  await using client = new RollcallClient({ servers: [url], token: 'team' })
  const renewed: string[] = []
  const renewMany = client.renewMany.bind(client)
  client.renewMany = async (items) => {
    const answer = await renewMany(items)
    renewed.push(`${answer.renewed} of ${items.map(({ service }) => service).join('')}`)
    return answer
  }
  const lost: string[] = []
  const onLost = ({ service }: { service: string }, { code }: { code: string }) => {
    lost.push(`${service} ${code}`)
  }
  const registrar = new Registrar({ client, clock, random: () => 0, onLost })
  await using _ = start(registrar)
  for (const service of 'axbc') registrar.put({ service, id: '1', body })
  await registrar.settled()
  expect(lost).toEqual(['x forbidden'])

  t.accessFile?.write(allowing('b'))
  await until('a renewal', async () => {
    if (renewed.length === 0) await clock.advance(5_000)
    return renewed[0]
  })
  expect(renewed[0]).toBe('1 of b')
  expect(lost).toEqual(['x forbidden', 'a forbidden', 'c forbidden'])
})

test('a forbidden service does not end the watch of the others, and its loss is logged', async () => {
  await using t = await setUpApp({ access: allowing('a', 'b') })
  const { url } = await t.listen()
  const errors: unknown[] = []
  const log = { ...silentLog, error: (facts: object) => errors.push(facts) }
  await using registry = connect({ server: url, token: 'team', log })
  const list = (name: string) => registry.service(name).instances()
  expect(await t.withTurns(Promise.allSettled(['a', 'x', 'b'].map(list)))).toMatchObject([
    { value: [] },
    { reason: { code: 'forbidden' } },
    { value: [] },
  ])

  t.accessFile?.write(allowing('b'))
  await registry.client.register({ service: 'b', id: '1' }, body).catch(() => {})
  await registry.client.register({ service: 'b', id: '1' }, body)
  await t.withTurns(until('the new list', async () => (await list('b'))[0]))
  expect(errors).toEqual([{ service: 'a', reason: expect.stringContaining('may not read') }])
})
