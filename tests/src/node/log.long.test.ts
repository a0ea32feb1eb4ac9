/**
 * The complete log of a node without faults.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

type Line = Readonly<Record<string, unknown>>

test('logs four lines for a start, three services, a killed client and a stop', async () => {
  await using server = await startServer({ args: ['--id', 'n1'] })
  const register = async (service: string) => {
    const args = ['register', service, 'a', '--ttl', '9s', '--address', 'http://127.0.0.1:8080']
    const client = startCli(args, { ROLLCALL_SERVER: server.url })
    await client.line('its sentence', (line) => /^Registered /.exec(line)?.[0])
    return client
  }
  await using shop = await register('shop')
  await using stock = await register('stock')
  await using doomed = await register('doomed')
  await doomed.kill9()
  const isEvicted = () => server.stderr.some((line) => line.includes('evicted')) || undefined
  await until('the eviction is logged', isEvicted)
  for (const client of [shop, stock]) expect(await client.stop()).toMatchObject({ code: 0 })
  expect(await server.stop()).toMatchObject({ code: 0 })

  const time: unknown = expect.stringMatching(/^\d{4}-.*Z$/)
  const info = { level: 'info', time }
  const service = { env: 'default', service: 'doomed', id: 'a', count: 1, visible: 0 }
  const tookMs: unknown = expect.any(Number)
  // These depend on the machine.
  const isOfMachine = (line: string) => /the event loop stalled|found a risk/.test(line)
  const lines = server.stderr.filter((line) => !isOfMachine(line))
  expect(lines.map((line) => JSON.parse(line) as Line)).toEqual([
    {
      ...info,
      why: 'start',
      entries: 0,
      revision: expect.any(Number),
      tookMs,
      msg: 'loaded the catalog',
    },
    { ...info, url: server.url, node: 'n1', version: expect.any(String), tookMs, msg: 'ready' },
    {
      ...info,
      count: 1,
      services: [service],
      since: time,
      msg: 'evicted instances that were not renewed',
    },
    { ...info, msg: 'stopped serving' },
  ])
})
