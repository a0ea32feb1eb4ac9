/**
 * Three zones of two nodes as separate processes, with clients of the SDK and of bilibili's protocol.
 * The nodes of all zones have the same ids.
 *
 * @module
 */

import { connect } from '@rollcall/client'
import { API_BASE, type Cluster, type ServiceView } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { freePort, temporaryFolder, until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { call, callJson, instanceUrl, registration, serviceUrl } from '../support/http.ts'
import { runCli } from '../support/run-cli.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const started: Server[] = []
let [east, west, lab] = [] as unknown as [Pair, Pair, Pair]
type Pair = readonly [Server, Server]

async function startNode(args: string[], options = {}) {
  const server = await startServer({ http: `127.0.0.1:${await freePort()}`, args, ...options })
  started.push(server)
  return server
}

async function startZone(zone: string, others: Pair[], ...more: string[]): Promise<Pair> {
  const peers = others.length > 0 ? ['--peers', others.map(([node]) => node.http).join()] : []
  const first = await startNode(['--zone', zone, '--id', 'n1', ...peers, ...more])
  return [first, await startNode(['--zone', zone, '--id', 'n2', '--peers', first.http, ...more])]
}

const put = ({ url }: Server, service: string, id: string) =>
  callJson(instanceUrl(url, service, id), { method: 'PUT', body: registration() })
const zonesAt = async ({ url }: Server) =>
  (await callJson<Cluster>(`${url}${API_BASE}/cluster`)).zones ?? []

async function listed({ url }: Server, service: string, { query = '', headers = {} } = {}) {
  const { instances } = await callJson<ServiceView>(serviceUrl(url, service) + query, { headers })
  return instances
    .map(({ zone, id, unreachableSince }) => `${zone}/${id}${unreachableSince ? '?' : ''}`)
    .join(' ')
}

const untilListed = (node: Server, service: string, text: string) =>
  until(`${service} is "${text}"`, async () => (await listed(node, service)) === text || undefined)

beforeAll(async () => {
  east = await startZone('east', [])
  west = await startZone('west', [east])
  lab = await startZone('lab', [east, west], '--zone-services', 'east=orders,*=')
  for (const node of started) {
    await until(
      'all zones are reachable',
      async () =>
        (await zonesAt(node)).filter(({ reachable }) => reachable).length === 2 || undefined,
    )
  }
})

afterAll(async () => {
  // A later node may use the folder of an earlier one.
  for (const server of started.toReversed()) await server[Symbol.asyncDispose]()
})

test('the SDK uses its own site, and another one when its instances are gone', async () => {
  await using here = connect({ server: east[1].url, log: silentLog })
  await using there = connect({ server: west[1].url, log: silentLog })
  await there.register('orders', { id: 'o', address: 'http://127.0.0.1:2' })
  await untilListed(east[1], 'orders', 'west/o')
  await here.register('orders', { id: 'o', address: 'http://127.0.0.1:1' })
  await untilListed(west[0], 'orders', 'west/o east/o')
  expect(await listed(west[0], 'orders', { query: '?near=east' })).toBe('east/o west/o')
  expect(await listed(west[0], 'orders', { headers: { 'x-rollcall-zone': 'east' } })).toBe(
    'east/o west/o',
  )
  await untilListed(lab[1], 'orders', 'east/o')

  const picked = async () => (await here.service('orders').pick()).address
  for (let at = 0; at < 20; at += 1) expect(await picked()).toBe('http://127.0.0.1:1')
  await untilListed(west[1], 'orders', 'west/o east/o')
  await there.client.patch({ service: 'orders', zone: 'east', id: 'o' }, { statusOverride: 'down' })
  await until(
    'the other zone is used',
    async () => (await picked()) === 'http://127.0.0.1:2' || undefined,
  )
})

test('a read of a service that is not copied says where it is', async () => {
  await put(west[0], 'billing', 'b')
  const { status, text } = await until('the zone is named', async () => {
    const answer = await call(serviceUrl(lab[1].url, 'billing'))
    return answer.text.includes(west[0].url) ? answer : undefined
  })
  expect([status, JSON.parse(text)]).toMatchObject([
    404,
    { details: { zones: [{ zone: 'west' }] } },
  ])
})

test("clients of bilibili's protocol poll all zones, and get the nodes of their own", async () => {
  const ask = ({ url }: Server, path: string, method = 'GET') =>
    callJson<{ code: number; data: { instances: object; account: { instances: object } } }>(
      `${url}/discovery/${path}`,
      { method },
    )
  const app = 'env=prod&appid=account&hostname=h'
  const register = (node: Server, zone: string) =>
    ask(node, `register?${app}&zone=${zone}&status=1&addrs=http://127.0.0.1:1`, 'POST')
  await register(east[0], 'east')
  const { text } = await call(`${east[0].url}/discovery/fetch?${app}&status=1`)
  const latest = /"latest_timestamp":(\d+)}}/.exec(text)?.[1]
  const poll = ask(east[0], `polls?${app}&latest_timestamp=${latest}`)
  await register(west[1], 'west')
  expect(Object.keys((await poll).data.account.instances)).toEqual(['east', 'west'])
  const ofWest = () => ask(east[0], `fetch?${app}&status=1&zone=west`)
  expect(Object.keys((await ofWest()).data.instances)).toEqual(['west'])
  expect((await ask(east[0], 'nodes')).data).toMatchObject([{ zone: 'east' }, { zone: 'east' }])
  expect((await ask(east[0], `cancel?${app}&zone=west`, 'POST')).code).toBe(0)
  expect((await ofWest()).code).toBe(-404)
})

test('the machines of Sentinel clients and the catalog stay in their zone', async () => {
  await call(
    `${west[0].url}/registry/machine?app=shop&ip=127.0.0.1&port=8719&hostname=h&version=1&v=1`,
  )
  await until('it has crossed', () => listed(east[0], 'shop', { query: '?env=infra.sentinel' }))
  expect((await call(`${west[0].url}/app/names.json`)).text).toContain('shop')
  expect((await call(`${east[0].url}/app/names.json`)).text).not.toContain('shop')

  await using folder = await temporaryFolder()
  const { code, stderr } = await runCli([
    'server',
    '--http',
    '127.0.0.1:0',
    '--data',
    folder.path,
    '--zone',
    'north',
    '--join',
    east[0].http,
  ])
  expect(code).not.toBe(0)
  expect(stderr).toContain('use --peers instead of --join')
  expect(await zonesAt(east[0])).toHaveLength(2)
})

test('a silent zone stays listed, also after a restart, until it returns or is removed', async () => {
  await put(west[1], 'mail', 'm')
  for (const node of east) await untilListed(node, 'mail', 'west/m')
  for (const { pid } of west) process.kill(pid, 'SIGSTOP')
  await untilListed(east[1], 'mail', 'west/m?')
  expect((await runCli(['members', '--server', east[1].url])).stdout).toMatch(
    /^west +unreachable /m,
  )
  expect((await call(`${east[1].url}/metrics`)).text).toContain(
    'rollcall_zone_reachable{zone="west"} 0',
  )

  await Promise.all(east.map((node) => node.stop()))
  const again = await startNode(['--zone', 'east', '--id', 'n1'], {
    http: east[0].http,
    data: east[0].data,
  })
  expect(await listed(again, 'mail')).toBe('west/m?')
  for (const { pid } of west) process.kill(pid, 'SIGCONT')
  await untilListed(again, 'mail', 'west/m')

  await Promise.all(west.map((node) => node.kill9()))
  expect((await runCli(['members', 'remove-zone', 'west', '--server', again.url])).stdout).toBe(
    'Removed site west.',
  )
  expect([await listed(again, 'mail'), await zonesAt(again)]).toMatchObject(['', [{ zone: 'lab' }]])
})
