import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, test } from 'vitest'
import type { HostAddressLookup } from '../../bridges/index.ts'
import { WAIT_MS } from '../../bridges/locations/host-addresses.ts'
import type { AppSetUp } from '../../testing/app-harness.ts'
import { serveDns } from './index.ts'
import { WAITING_MAX } from './responder.ts'
import { dataOf, FAR, framed, queryOf, responseOf, setUpDns } from './testing/set-up.ts'

const OUTSIDE: Record<string, string[]> = {
  'db.example.org': ['10.8.0.1', '10.8.0.2', 'fd00::8'],
  'db2.example.org': ['10.8.0.2', '10.8.0.3'],
  'six.example.org': ['fd00::6'],
  'local.example.org': ['127.0.1.1'],
}

/** The resolver knows `OUTSIDE`, and never answers for `slow.example.org`. */
async function setUp(more: AppSetUp = {}) {
  const asked: string[] = []
  const resolve = (name: string, family: number) =>
    new Promise<HostAddressLookup>((answer) => {
      asked.push(name)
      const addresses = OUTSIDE[name]?.filter((ip) => ip.includes(':') === (family === 6))
      if (!name.startsWith('slow.')) answer({ addresses, ttlMs: 60_000 })
    })
  const dns = await setUpDns({ resolve, ...more })
  const register = (service: string, ...hosts: string[]) => {
    for (const id of hosts) dns.app.register({ service, id }, { addresses: [`tcp://${id}:5432`] })
  }
  return Object.assign(dns, { asked, register })
}

test('answers the addresses of host names under the name of the service, beside its SRV records', async () => {
  await using dns = await setUp()
  dns.register('db', 'db.example.org', 'db2.example.org', 'gone.example.org')
  const name = 'db.service.rollcall'
  expect(await dns.find(name)).toBe('10.8.0.1, 10.8.0.2, 10.8.0.3')
  expect(dns.ask(name).answers).toMatchObject([1, 2, 3].map(() => ({ name, type: 'A', ttl: 7 })))
  expect(dns.asked).toHaveLength(3)
  expect(await dns.find(name, 'AAAA')).toBe('fd00::8')
  const { answers, additionals } = dns.ask(name, 'SRV')
  expect(answers).toHaveLength(3)
  expect(additionals.map((one) => `${one.name} ${dataOf(one)}`).sort()).toEqual([
    'db.example.org 10.8.0.1',
    'db2.example.org 10.8.0.2',
  ])
  expect(dns.ask(name, 'CNAME').answers).toMatchObject([{ type: 'CNAME' }])
})

test('has no record of a missing family, and a CNAME for a name that the node cannot resolve', async () => {
  await using dns = await setUp()
  for (const name of ['six', 'gone', 'local']) dns.register(name, `${name}.example.org`)
  expect(await dns.find('six.service.rollcall')).toBe('NODATA')
  expect(await dns.find('six.service.rollcall', 'AAAA')).toBe('fd00::6')
  expect(dns.ask('six.service.rollcall', 'SRV').additionals.map(dataOf)).toEqual(['fd00::6'])
  expect(await dns.find('gone.service.rollcall')).toBe('gone.example.org')
  expect(await dns.find('local.service.rollcall')).toBe('NODATA')
  expect(dns.look('local.service.rollcall', 'A', { source: '::1' })).toBe('127.0.1.1')
})

test('follows its own names with the rights of the caller, and ends a loop', async () => {
  const access = `
principals:
  all: { networks: [${FAR}], policies: [reader] }
  team: { networks: [10.1.0.1], policies: [team] }
policies:
  team: [{ area: services, prefix: alias, may: read }]`
  await using dns = await setUp({ access })
  dns.register('web', '10.0.0.1', '10.0.0.2')
  dns.register('db', 'db2.example.org')
  dns.register('alias', 'WEB.service.dc1.sd.example.org')
  dns.register('alias-2', 'alias.service.rollcall', 'db.service.rollcall')
  dns.register('loop', 'loop.service.rollcall')
  expect(dns.look('alias.service.rollcall')).toBe('10.0.0.1, 10.0.0.2')
  expect(dns.look('alias.service.rollcall', 'AAAA')).toBe('NODATA')
  expect(await dns.find('alias-2.service.rollcall')).toBe('10.0.0.1, 10.0.0.2, 10.8.0.2, 10.8.0.3')
  expect(dns.look('loop.service.rollcall')).toBe('loop.service.rollcall')
  expect(dns.look('alias.service.rollcall', 'A', { source: '10.1.0.1' })).toBe(
    'web.service.dc1.sd.example.org',
  )
  expect(dns.asked).toEqual(['db2.example.org'])
})

test('resolves only the host names of instances, and a few for each query', async () => {
  await using dns = await setUp()
  dns.register('db', 'db.example.org')
  dns.register('many', ...Array.from({ length: 50 }, (_, n) => `m${n}.example.org`))
  expect(['db.example.org', 'example.com'].map((name) => dns.look(name))).toEqual([
    'REFUSED',
    'REFUSED',
  ])
  expect(dns.look('db.example.org.service.rollcall')).toBe('NXDOMAIN')
  expect(dns.asked).toEqual([])
  await dns.find('many.service.rollcall')
  expect(dns.asked).toHaveLength(8)
})

test('a name that hangs delays only its own queries, and only a limited number of them', async () => {
  await using dns = await setUp()
  for (const name of ['slow', 'db2']) dns.register(name, `${name}.example.org`)
  const slow = () => dns.find('slow.service.rollcall')
  const waiting = [slow()]
  expect(await dns.find('db2.service.rollcall')).toBe('10.8.0.2, 10.8.0.3')
  while (waiting.length < WAITING_MAX) waiting.push(slow())
  expect(dns.look('slow.service.rollcall')).toBe('slow.example.org')
  await dns.app.clock.advance(WAIT_MS)
  expect(new Set(await Promise.all(waiting))).toEqual(new Set(['slow.example.org']))
  expect(dns.asked).toEqual(['slow.example.org', 'db2.example.org'])
})

test('a later query of a TCP connection passes one that waits, and a half-closed one gets both', async () => {
  await using dns = await setUp()
  dns.register('slow', 'slow.example.org')
  dns.register('web', '10.0.0.1')
  await using server = await serveDns({ ...dns.options, listenAt: { host: '127.0.0.1', port: 0 } })
  const socket = connect(server.port, '127.0.0.1')
  socket.end(
    Buffer.concat(['slow', 'web'].map((one) => framed(queryOf(`${one}.service.rollcall`)))),
  )
  const next = async () => {
    const [chunk] = (await once(socket, 'data')) as [Buffer]
    return responseOf(chunk.subarray(2)).answers.map(dataOf)
  }
  expect(await next()).toEqual(['10.0.0.1'])
  const [second] = await Promise.all([next(), dns.app.clock.advance(WAIT_MS)])
  expect(second).toEqual(['slow.example.org'])
})
