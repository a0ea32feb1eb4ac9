/**
 * The npm client of Consul, unchanged, against a real node.
 *
 * @module
 */

import { once } from 'node:events'
import { temporaryFolder } from '@rollcall/runtime/testing'
import Consul from 'consul'
import { expect, test } from 'vitest'
import { startServer, type Server } from '../support/spawn-server.ts'

function clientOf({ url }: Server): Consul {
  return new Consul({ host: '127.0.0.1', port: Number(new URL(url).port) })
}

async function useKeys({ kv, session }: Consul): Promise<void> {
  expect(await kv.set('config/a', 'v')).toBe(true)
  expect(await kv.get('config/a')).toMatchObject({ Value: 'v' })
  const [one, other] = [await session.create({ ttl: '30s' }), await session.create({ ttl: '30s' })]
  const lock = { key: 'lock', value: '' }
  expect(await kv.set({ ...lock, acquire: one.ID })).toBe(true)
  // This client turns the answer `false` into undefined.
  expect(await kv.set({ ...lock, acquire: other.ID })).toBeFalsy()
  expect(await kv.get('lock')).toMatchObject({ Session: one.ID })
  expect(await kv.set({ ...lock, release: one.ID })).toBe(true)
  expect(await kv.set({ ...lock, acquire: other.ID })).toBe(true)
}

test('the npm client registers, reports, watches and locks, and goes on after a kill', async () => {
  await using folder = await temporaryFolder()
  await using first = await startServer({ data: folder.path })
  const consul = clientOf(first)
  const passing = { service: 'web', passing: true }
  const check = { name: 'alive', ttl: '1m', timeout: '1s' }
  await consul.agent.service.register({ id: 'web 1', name: 'web', port: 80, tags: ['v1'], check })

  const method = consul.health.service.bind(consul.health)
  const watch = consul.watch({ method, options: { service: 'web', passing: 'true' } })
  try {
    expect((await once(watch, 'change'))[0]).toEqual([])
    const changed = once(watch, 'change')
    await consul.agent.check.pass('service:web 1')
    expect((await changed)[0]).toMatchObject([{ Service: { ID: 'web 1', Port: 80, Tags: ['v1'] } }])
  } finally {
    watch.end()
  }
  await consul.agent.service.maintenance({ id: 'web 1', enable: true, reason: 'update' })
  expect(await consul.health.service(passing)).toEqual([])
  await useKeys(consul)
  await first.kill9()

  await using second = await startServer({ data: folder.path })
  const again = clientOf(second)
  await again.agent.check.pass('service:web 1')
  await again.agent.service.maintenance({ id: 'web 1', enable: false })
  expect(await again.health.service(passing)).toHaveLength(1)
  await again.agent.service.deregister('web 1')
  expect(await again.agent.service.list()).toEqual({})
})
