/**
 * A persistent instance on a real node, which shows it again from the catalog alone.
 *
 * @module
 */

import { once } from 'node:events'
import { readdir, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { API_BASE, type Instance } from '@rollcall/protocol'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'

const PATH = `${API_BASE}/services/db/instances/a`

function untilStatus(url: string, status: string): Promise<Instance> {
  return until(`the instance is ${status}`, async () => {
    const instance = (await (await fetch(url + PATH)).json()) as Instance
    return instance.status === status ? instance : undefined
  })
}

test('a node checks a real server, and keeps the instance and its cancel through kills', async () => {
  let status = 200
  await using target = createServer((_request, response) => {
    response.writeHead(status).end('secret')
  }).listen(0, '127.0.0.1')
  await once(target, 'listening')
  const addresses = [`http://127.0.0.1:${(target.address() as AddressInfo).port}`]
  const checks = [{ target: 'http:/health', intervalMs: 1_000, failures: 1 }]
  const body = JSON.stringify({ addresses, persistent: true, checks })
  await using folder = await temporaryFolder()
  const data = folder.path

  await using first = await startServer({ data })
  const headers = { 'content-type': 'application/json' }
  expect((await fetch(first.url + PATH, { method: 'PUT', headers, body })).status).toBe(201)
  await untilStatus(first.url, 'up')
  await first.child.kill9()
  const ofInstances = (await readdir(data)).filter((name) => name.startsWith('instances'))
  for (const name of ofInstances) await rm(join(data, name))

  status = 503
  await using second = await startServer({ data })
  const { statusReason } = await untilStatus(second.url, 'down')
  expect(statusReason).toBe(`${addresses[0]}/health answers 503`)
  expect((await fetch(second.url + PATH, { method: 'DELETE' })).status).toBe(204)
  await second.child.kill9()

  await using third = await startServer({ data })
  const isGone = async () => (await fetch(third.url + PATH)).status === 404 || undefined
  await until('the instance is gone', isGone)
  expect(await (await fetch(`${third.url}/metrics`)).text()).toMatch(
    /^rollcall_persistent_instances 0$/m,
  )
})
