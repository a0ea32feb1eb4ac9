/**
 * Peers that stop and start in turns: the changes on each disk reach all of them.
 *
 * @module
 */

import { join } from 'node:path'
import type { ServiceView } from '@rollcall/protocol'
import { freePort, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, callJson, instanceUrl, registration, serviceUrl } from '../support/http.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const HOUR_MS = 3_600_000

test('the changes of the node that stopped last survive when its peer starts first', async () => {
  await using folder = await temporaryFolder()
  const http = { a: `127.0.0.1:${await freePort()}`, b: `127.0.0.1:${await freePort()}` }
  const start = (id: 'a' | 'b', ...peers: string[]): Promise<Server> => {
    const args = ['--id', id, ...peers.flatMap((peer) => ['--peers', peer])]
    return startServer({ http: http[id], data: join(folder.path, id), args })
  }
  await using firstA = await start('a')
  const atA = (id: string): string => instanceUrl(firstA.url, 'shop', id)
  const body = registration({ ttlMs: HOUR_MS })
  for (const id of ['drained', 'cancelled']) await callJson(atA(id), { method: 'PUT', body })
  await using firstB = await start('b', http.a)
  expect((await firstB.stop()).code).toBe(0)

  await callJson(atA('drained'), { method: 'PATCH', body: { statusOverride: 'out_of_service' } })
  expect((await call(atA('cancelled'), { method: 'DELETE' })).status).toBe(204)
  await callJson(atA('new'), { method: 'PUT', body })
  expect((await firstA.stop()).code).toBe(0)

  await using b = await start('b', http.a)
  expect(await listOf(b.url)).toEqual({
    incomplete: 'starting',
    statuses: { cancelled: 'up', drained: 'up' },
  })

  await using a = await start('a', http.b)
  const statuses = { drained: 'out_of_service', new: 'up' }
  expect(await listOf(a.url)).toEqual({ incomplete: undefined, statuses })
  const whenComplete = async (): Promise<List | undefined> => {
    const list = await listOf(b.url)
    return list.incomplete === undefined ? list : undefined
  }
  expect((await until('the list of b is complete', whenComplete)).statuses).toEqual(statuses)
})

interface List {
  readonly incomplete: unknown
  readonly statuses: Readonly<Record<string, string>>
}

async function listOf(url: string): Promise<List> {
  const { headers, text } = await call(serviceUrl(url, 'shop'))
  const { instances } = JSON.parse(text) as ServiceView
  const statuses = Object.fromEntries(instances.map(({ id, status }) => [id, status]))
  return { incomplete: headers['x-rollcall-incomplete'], statuses }
}
