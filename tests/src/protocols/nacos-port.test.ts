import { freePort } from '@rollcall/runtime/testing'
import { NacosClient } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'

test('a node serves gRPC from its thread, and sends its clients away when it stops', async () => {
  const port = await freePort()
  await using server = await startServer({ args: ['--nacos-grpc', `127.0.0.1:${port}`] })
  await using client = await NacosClient.connect({ port })
  const config = { dataId: 'orders', group: 'G', tenant: '' }
  const content = 'é'.repeat(50_000)
  await client.ask('ConfigPublishRequest', { ...config, content })
  expect(await client.ask('ConfigQueryRequest', config)).toMatchObject({ content })

  expect(await server.stop()).toMatchObject({ code: 0 })
  await client.closed
})
