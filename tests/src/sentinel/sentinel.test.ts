/**
 * Machines with Sentinel clients on a cluster of two nodes, of which both restart.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Cluster } from '../support/cluster.ts'
import { call, callJson } from '../support/http.ts'
import { RawSocket } from '../support/raw-socket.ts'

const SOON = { everyMs: 50 }

/** A form, as `sentinel-transport-simple-http` sends it. */
function formOf(port: number): string {
  const fields = `hostname=web-1&app=shop&port=${port}&ip=10.0.0.1&app_type=0&v=1.8.9&version=1`
  return [
    'POST /registry/machine HTTP/1.1',
    'Content-Type: application/x-www-form-urlencoded; charset=UTF-8',
    // Without a port.
    'Host: localhost',
    `Content-Length: ${fields.length}`,
    '',
    fields,
  ].join('\r\n')
}

/** A query, as `sentinel-transport-netty-http` sends it. */
function queryOf(port: number): string {
  const query = `app=shop&app_type=0&v=1.8.9&version=1&hostname=web-1&ip=10.0.0.1&port=${port}&pid=1`
  const headers = [
    'Host: localhost:7070',
    'Connection: Keep-Alive',
    'Accept-Encoding: gzip,deflate',
  ]
  return [`GET /registry/machine?${query} HTTP/1.1`, ...headers, '', ''].join('\r\n')
}

async function beat(url: string, request: string): Promise<void> {
  using socket = await RawSocket.open(url)
  socket.send(request)
  await socket.receives(/"data":null\}$/)
  const [head = '', body = ''] = socket.received.split('\r\n\r\n')
  expect(head).toMatch(/^HTTP\/1\.1 200 /)
  expect(head.toLowerCase()).toContain(`\r\ncontent-length: ${body.length}`)
  expect(JSON.parse(body)).toMatchObject({ success: true, code: 0 })
}

interface Machines {
  readonly data: readonly { readonly port: number; readonly healthy: boolean }[] | null
}

async function portsOf(url: string): Promise<readonly number[]> {
  const { data } = await callJson<Machines>(`${url}/app/shop/machines.json`)
  return (data ?? []).filter(({ healthy }) => healthy).map(({ port }) => port)
}

test('every node lists the machines, also after a restart of all nodes', async () => {
  await using cluster = await Cluster.start({ names: ['a', 'b'] })
  const listOnBoth = (ports: readonly number[]) =>
    until(
      `both nodes list ${ports.join()}`,
      async () => {
        const lists = await Promise.all(cluster.urls.map(portsOf))
        return lists.every((list) => list.join() === ports.join()) || undefined
      },
      SOON,
    )
  await beat(cluster.url('a'), formOf(8719))
  await beat(cluster.url('b'), queryOf(8720))
  await listOnBoth([8719, 8720])
  await until(
    'both catalogs have the machines',
    async () => {
      const backups = await Promise.all(cluster.urls.map((url) => call(`${url}${API_BASE}/backup`)))
      return backups.every(({ text }) => text.match(/"x\/shop\//g)?.length === 2) || undefined
    },
    SOON,
  )
  await Promise.all(cluster.names.map((name) => cluster.node(name).stop()))
  await Promise.all(cluster.names.map((name) => cluster.start(name)))
  await listOnBoth([8719, 8720])
})
