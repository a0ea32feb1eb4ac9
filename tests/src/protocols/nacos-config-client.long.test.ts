/**
 * The npm client of Nacos for configuration, against a real node.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { NacosConfigClient } from 'nacos'
import { expect, onTestFinished, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'

const KEY = 'nacos/public/DEFAULT_GROUP/orders.properties'
const NAME = { dataId: 'orders.properties', group: 'DEFAULT_GROUP' }
const POLL = { timeout: 30_000 }

/**
 * `close` removes the listeners of the client's worker, but does not end its long poll. If that poll
 * fails because the node has stopped, the worker's `error` event would end the test process.
 */
function close(client: InstanceType<typeof NacosConfigClient.DataClient>): void {
  const worker = (client as unknown as { getClient(): EventEmitter }).getClient()
  client.close()
  worker.on('error', () => {})
}

test('the client publishes, and follows a native write, a rollback and a removal', async () => {
  await using server = await startServer()
  await using native = new RollcallClient({ servers: [server.url] })
  const cacheDir = await mkdtemp(join(tmpdir(), 'rollcall-nacos-'))
  onTestFinished(() => rm(cacheDir, { recursive: true, force: true }))
  // The outer class shares one client between processes, through a fixed port.
  const client = new NacosConfigClient.DataClient({
    serverAddr: new URL(server.url).host,
    cacheDir,
  })
  using _ = { [Symbol.dispose]: () => close(client) }
  await client.publishSingle(NAME.dataId, NAME.group, 'name=订单 100%')
  const seen: unknown[] = []
  client.subscribe(NAME, (content: unknown) => seen.push(content))
  await expect.poll(() => seen, POLL).toEqual(['name=订单 100%'])
  await native.kv.put(KEY, 'name=other')
  await expect.poll(() => seen.at(-1), POLL).toBe('name=other')
  await native.kv.rollback(KEY)
  await expect.poll(() => seen.at(-1), POLL).toBe('name=订单 100%')
  await client.remove(NAME.dataId, NAME.group, {})
  await expect.poll(() => seen.at(-1), POLL).toBe(null)
})
