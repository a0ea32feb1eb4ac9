/**
 * A lodastack session against real nodes, one of which is killed in the middle.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { TTL_MS } from '../support/http.ts'
import { startRegistry } from '../support/lodastack-node.ts'

test.concurrent('a node that is killed while agents register has all confirmed machines, each complete', async () => {
  await using first = await startRegistry()
  const { client, server } = first
  const { data, http } = server
  await client.grow(['a.loda', '0', '^m'], ['b.loda', '0', '^m'], ['c.loda', '0', '^m'])
  const answered = new Map<string, object>()
  const killing = new AbortController()
  const agents = Array.from({ length: 8 }, async (_, agent) => {
    for (let at = 0; !killing.signal.aborted; at += 1) {
      const hostname = `m-${agent}-${at}`
      try {
        answered.set(hostname, await client.register(hostname))
      } catch (error) {
        if (!killing.signal.aborted) throw error
      }
    }
  })
  await until('many have registered', () => answered.size >= 100 || undefined)
  killing.abort()
  await server.kill9()
  await Promise.all(agents)

  await using second = await startRegistry({ data, http })
  const machines = await second.client.machines('loda')
  const known = new Map<string, number>()
  for (const { hostname = '' } of machines) known.set(hostname, (known.get(hostname) ?? 0) + 1)
  expect([...answered.keys()].filter((hostname) => !known.has(hostname))).toEqual([])
  expect([...known].filter(([, count]) => count !== 3)).toEqual([])
  const [[hostname, places] = ['', {}]] = answered
  expect(await second.client.register(hostname)).toEqual(places)
})

test.concurrent('a machine is dead when its agent stops reporting, and online after the next report', async () => {
  const env = {
    ROLLCALL_MACHINES_DEAD_AFTER_MS: '2000',
    ROLLCALL_MACHINES_REPORT_TTL_MS: String(TTL_MS),
  }
  await using first = await startRegistry({ env })
  const { client, server } = first
  const { data, http } = server
  await client.register('quiet')
  await client.register('suppressed')
  await client.report('quiet')
  await client.send('PUT', '/machine/status', [
    { type: 'machine', resourceid: 'suppressed', update: { status: 'offline' } },
  ])
  const turns = async (to: string) =>
    until(
      `the machine is ${to}`,
      async () => (await client.statuses('quiet'))[0] === to || undefined,
      { everyMs: 250 },
    )
  await turns('dead')
  await client.report('quiet')
  await turns('online')

  await server.kill9()
  await using _second = await startRegistry({ data, http, env })
  // Longer than the timeout for dead machines, but shorter than the full ttl after a restart.
  await sleep(4_000)
  expect(await client.statuses('quiet')).toEqual(['online'])
  expect(await client.statuses('suppressed')).toEqual(['offline'])
  await turns('dead')
  expect(await client.statuses('suppressed')).toEqual(['offline'])
})

test.concurrent('every node has the reports that another received', async () => {
  await using a = await startRegistry({ args: ['--id', 'a'] })
  await using b = await startRegistry({ args: ['--id', 'b', '--peers', a.server.http] })
  await a.client.report('to-a', { newiplist: ['10.0.0.1'], sn: '1' })
  await b.client.report('to-b', { newiplist: ['10.0.0.2'], sn: '2' })
  const agentsOf = async ({ client }: typeof a) => {
    const agents = await client.ask<Record<string, Record<string, unknown>>>('GET', '/agents')
    // Each node has its own catalog, with different ids for the machines.
    return Object.fromEntries(
      Object.entries(agents).map(([name, { uuid: _uuid, ...report }]) => [name, report]),
    )
  }
  const isSame = async () => {
    const [ofA, ofB] = [await agentsOf(a), await agentsOf(b)]
    expect(Object.keys(ofA).sort()).toEqual(['to-a', 'to-b'])
    expect(ofB).toEqual(ofA)
    expect(ofA['to-b']).toMatchObject({ sn: '2', newiplist: ['10.0.0.2'], ns: ['pool.loda'] })
    return true
  }
  await until('both know both', isSame, { everyMs: 100 })
  const peers = await a.client.ask<Record<string, { role: string }>>('GET', '/peer')
  const roles = Object.values(peers).map(({ role }) => role)
  expect(roles.sort()).toEqual(['Follower', 'Leader'])
})
