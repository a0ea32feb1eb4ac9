import { createRequire } from 'node:module'
import { promisify } from 'node:util'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, callJson, serviceUrl } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'

type Done = (error?: Error | null) => void

/** The part of `eureka-js-client` that the test uses. The package has no types. */
interface Client {
  start(done: Done): void
  stop(done: Done): void
  getInstancesByVipAddress(vip: string): readonly { hostName: string; port: { $: number } }[]
}

const { Eureka } = createRequire(import.meta.url)('eureka-js-client') as {
  Eureka: new (config: object) => Client
}
const ignore = (): void => {}

test('eureka-js-client registers, follows a native service by deltas, and returns after a cancel', async () => {
  await using server = await startServer()
  const orders = serviceUrl(server.url, 'orders')
  const addresses = async () => {
    const { instances } = await callJson<{ instances: { addresses: string[] }[] }>(orders)
    return instances.flatMap((instance) => instance.addresses)
  }
  const client = new Eureka({
    logger: { warn: ignore, info: ignore, debug: ignore, error: ignore },
    shouldUseDelta: true,
    instance: {
      app: 'orders',
      hostName: 'h1',
      ipAddr: '10.0.0.1',
      port: 8080,
      vipAddress: 'orders',
      dataCenterInfo: { name: 'MyOwn' },
    },
    eureka: {
      host: '127.0.0.1',
      port: new URL(server.url).port,
      heartbeatInterval: 100,
      registryFetchInterval: 100,
    },
  })
  const finds = (expected: string) =>
    until(`the client finds "${expected}"`, () => {
      const found = client.getInstancesByVipAddress('pay')
      return (
        found.map(({ hostName, port }) => `${hostName}:${port.$}`).join() === expected || undefined
      )
    })
  await promisify(client.start.bind(client))()
  try {
    expect(await addresses()).toEqual(['http://h1:8080'])
    const pay = `${serviceUrl(server.url, 'pay')}/instances/a`
    await callJson(pay, { method: 'PUT', body: { addresses: ['http://10.0.0.2:81'] } })
    await finds('10.0.0.2:81')
    await call(pay, { method: 'DELETE' })
    await finds('')
    expect((await call(`${orders}/instances/h1`, { method: 'DELETE' })).status).toBeLessThan(300)
    await until('it has registered again', async () => (await addresses())[0])
  } finally {
    await promisify(client.stop.bind(client))()
  }
  expect(await addresses()).toEqual([])
})
