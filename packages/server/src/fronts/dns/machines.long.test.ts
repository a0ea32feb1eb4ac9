import { hostname } from 'node:os'
import { expect, test } from 'vitest'
import { reverseOf, setUpDns, type DnsHarness } from './testing/set-up.ts'

/** Has the leaves `shop/web` and `shop/db`. */
async function withMachines(access?: string): Promise<DnsHarness> {
  const limits = { changeRingSize: 16 }
  const dns = await setUpDns({
    fronts: ['consul'],
    rootName: 'loda',
    limits,
    ...(access && { access }),
  })
  const { namespaces } = dns.app.catalog.catalog
  await namespaces.create('', { name: 'shop', kind: 'inner' })
  for (const name of ['web', 'db']) await namespaces.create('shop', { name, kind: 'leaf' })
  await add(dns, 'web', { hostname: 'web-1', ip: '10.0.0.1/24,172.17.0.1,10.1.0.1,2001:db8::1/64' })
  await add(dns, 'web', { hostname: 'web-2', ip: '10.0.0.2', status: 'dead' })
  await add(dns, 'db', { hostname: 'DB1.example.org', ip: '192.168.0.3' })
  return dns
}

function add(dns: DnsHarness, leaf: string, properties: Record<string, string>) {
  return dns.app.catalog.catalog.resources.add(
    { type: 'machine', ns: `shop/${leaf}` },
    { properties },
  )
}

test('answers machines, and the machines of a namespace', async () => {
  await using dns = await withMachines()
  const expected = {
    'WEB-1.node.rollcall': '10.0.0.1, 10.1.0.1',
    'web-2.node.z1.dc.rollcall': '10.0.0.2',
    'web-2.node.dc1.rollcall': '10.0.0.2',
    'web-2.node.dc1.dc.rollcall': '10.0.0.2',
    'web-2.node.z2.dc.rollcall': 'NXDOMAIN',
    'db1.example.org.node.rollcall': '192.168.0.3',
    'example.org.node.rollcall': 'NODATA',
    'node.rollcall': 'NODATA',
    'web-3.node.rollcall': 'NXDOMAIN',
    'Web.shop.loda': '10.0.0.1, 10.1.0.1',
    'shop.loda': '10.0.0.1, 10.1.0.1, 192.168.0.3',
    'db.shop.namespace.rollcall': '192.168.0.3',
    'shop/db.loda': 'NXDOMAIN',
    'cart.shop.loda': 'NXDOMAIN',
    'ns.rollcall': '10.9.9.9',
  }
  const found = Object.keys(expected).map((name) => [name, dns.look(name)])
  expect(Object.fromEntries(found)).toEqual(expected)
  expect(dns.look('web-1.node.rollcall', 'AAAA')).toBe('2001:db8::1')
  expect(dns.look('loda', 'NS')).toBe('ns.rollcall')
  expect(dns.look('rollcall', 'SOA')).toBe('SOA')
})

test('omits the addresses that the agent of a machine does not offer, unless none remains', async () => {
  await using dns = await withMachines()
  const look = (): unknown[] => [
    dns.look('web-1.node.rollcall'),
    dns.look('web.shop.loda'),
    dns.look('web-1.node.rollcall', 'AAAA'),
  ]
  const report = (id: string, unoffered: string): void => {
    const metadata = { 'rollcall.unoffered': unoffered }
    dns.app.register({ service: 'infra.machine', id }, { addresses: [], metadata })
  }
  report('other', '10.0.0.1')
  const all = look()
  expect(all).toEqual(['10.0.0.1, 10.1.0.1', '10.0.0.1, 10.1.0.1', '2001:db8::1'])
  report('web-1', '10.1.0.1,2001:db8::1')
  expect(look()).toEqual(['10.0.0.1', '10.0.0.1', 'NODATA'])
  report('web-1', '10.0.0.1,172.17.0.1,10.1.0.1,2001:db8::1')
  expect(look()).toEqual(all)
})

test('finds a namespace by its name in UTF-8 and in Punycode', async () => {
  await using dns = await withMachines()
  const { namespaces } = dns.app.catalog.catalog
  await namespaces.change('shop/db', { name: '订单' })
  const names = ['订单.shop.loda', 'xn--4kr132k.shop.loda', 'xn--4kr132k.shop.namespace.rollcall']
  for (const name of names) expect(dns.look(name)).toBe('192.168.0.3')
  expect(dns.look('xn--0.shop.loda')).toBe('NXDOMAIN')
  await namespaces.change('shop/web', { name: 'xn--4kr132k' })
  expect(dns.look('xn--4kr132k.shop.loda')).toBe('10.0.0.1, 10.1.0.1')
})

test("answers the nodes of Consul's API, unless a machine has the name", async () => {
  await using dns = await withMachines()
  dns.app.cluster.hidesOthers = true
  for (const Node of ['Ext', 'web-1']) {
    await dns.app.ask('PUT /v1/catalog/register', { body: { Node, Address: '10.8.0.1' } })
  }
  const names = ['ext', 'web-1', '10.1.0.5', '0.5', hostname()]
  expect(names.map((name) => dns.look(`${name}.node.dc1.rollcall`))).toEqual([
    '10.8.0.1',
    '10.0.0.1, 10.1.0.1',
    '10.1.0.5',
    'NODATA',
    '10.9.9.9',
  ])
})

test('follows changes of the tree, and offers loopback only on loopback', async () => {
  await using dns = await withMachines()
  expect([dns.look('db.shop.loda'), dns.look('db2.node.rollcall')]).toEqual([
    '192.168.0.3',
    'NXDOMAIN',
  ])
  await add(dns, 'db', { hostname: 'DB2', ip: '192.168.0.4' })
  await add(dns, 'db', { hostname: 'db3', ip: '127.0.0.1' })
  expect(dns.look('db.shop.loda')).toBe('192.168.0.3, 192.168.0.4')
  expect(dns.look('db.shop.loda', 'A', { source: '::1' })).toContain('127.0.0.1')
  expect(dns.look('db2.node.rollcall')).toBe('192.168.0.4')
})

test('gives each network its rights, and treats hidden names as missing', async () => {
  const access = (may: string) => `
principals:
  web: { networks: [10.1.0.0/16], policies: [web] }
  ops: { networks: [10.2.0.0/16], policies: [reader] }
policies:
  web:
    - { area: services, prefix: web, may: ${may} }
    - { area: namespaces, prefix: shop/web, may: read }`
  await using dns = await withMachines(access('read'))
  dns.app.register({ service: 'web' }, { tags: ['blue'] })
  dns.app.register({ service: 'pay.bank', zone: 'vault' })
  const names = [
    'blue.web.service',
    'web-2.node',
    'shop.namespace',
    'pay.bank.service',
    'bank.service',
    'vault',
    'db1.example.org.node',
    'org.node',
    'db.shop.namespace',
  ]
  const from = (source: string) =>
    names.map((name) => dns.look(`${name}.rollcall`, 'A', { source }))
  expect(from('10.2.0.1')).toEqual([
    '10.0.0.1',
    '10.0.0.2',
    '10.0.0.1, 10.1.0.1, 192.168.0.3',
    '10.0.0.1',
    'NODATA',
    'NODATA',
    '192.168.0.3',
    'NODATA',
    '192.168.0.3',
  ])
  expect(from('::ffff:10.1.0.1')).toEqual([
    '10.0.0.1',
    '10.0.0.2',
    '10.0.0.1, 10.1.0.1',
    ...Array.from({ length: 6 }, () => 'NXDOMAIN'),
  ])
  dns.app.register({ service: 'pay.bank' }, { addresses: ['http://10.5.0.1:80'] })
  const namesFor = (source: string) =>
    Promise.all(['192.168.0.3', '10.5.0.1'].map((ip) => dns.find(reverseOf(ip), 'PTR', { source })))
  expect(await namesFor('10.2.0.1')).toEqual([
    'db1.example.org.node.rollcall',
    'pay.bank.service.rollcall',
  ])
  expect(await namesFor('10.1.0.1')).toEqual(['NXDOMAIN', 'NXDOMAIN'])
  expect(await namesFor('10.3.0.1')).toEqual(['REFUSED', 'REFUSED'])
  expect(new Set(from('10.3.0.1'))).toEqual(new Set(['REFUSED']))
  dns.app.accessFile?.write(access('none'))
  expect(from('10.1.0.1')[0]).toBe('NXDOMAIN')
  expect(dns.lines).toEqual([])
})

test('answers an address with the name of its machine, or else of a service', async () => {
  await using dns = await withMachines()
  const at = (host: string) => ({ addresses: [`http://${host}:80`] })
  dns.app.register({ service: 'web' }, at('10.0.0.1'))
  dns.app.register({ service: 'Team/pay' }, at('10.0.5.1'))
  dns.app.register({ service: 'a', env: 'prod.eu' }, at('10.0.5.1'))
  dns.app.register({ service: 'b', env: 'prod.eu' }, at('[2001:DB8:0::7]'))
  dns.app.register({ service: 'local' }, at('127.0.0.1'))
  dns.app.register({ service: 'infra.machine' }, at('10.0.5.2'))
  const expected = {
    '10.0.0.1': 'web-1.node.rollcall',
    '2001:db8::1': 'web-1.node.rollcall',
    '10.0.5.1': 'team-pay.service.rollcall',
    '2001:db8::7': 'b.service.prod-eu.env.rollcall',
    '172.17.0.1': 'NXDOMAIN',
    '10.0.5.2': 'NXDOMAIN',
    'fd00::1': 'NXDOMAIN',
    '127.0.0.1': 'REFUSED',
    '198.51.100.1': 'REFUSED',
  }
  for (const [ip, name] of Object.entries(expected)) {
    expect([ip, await dns.find(reverseOf(ip), 'PTR')]).toEqual([ip, name])
    if (name.includes('.')) expect(dns.look(name, ip.includes(':') ? 'AAAA' : 'A')).toContain(ip)
  }
  for (const name of ['10', '0.0.10', '1.0.0.10']) {
    const reply = { rcode: 'NOERROR', flag_aa: true, answers: [], authorities: [] }
    expect(dns.ask(`${name}.in-addr.arpa`)).toMatchObject(reply)
  }
  for (const name of ['x.0.0.10', '01.0.0.10', '1.1.0.0.10']) {
    expect(dns.look(`${name}.in-addr.arpa`, 'PTR')).toBe('REFUSED')
  }
})

test('follows the changes of addresses, and denies none while it may lack instances', async () => {
  await using dns = await withMachines()
  const { plane } = dns.app
  const found = async () =>
    (await Promise.all([1, 2].map((n) => dns.find(`${n}.5.0.10.in-addr.arpa`, 'PTR')))).join()
  const register = (id: string, n: number) =>
    dns.app.register({ id }, { addresses: [`http://10.0.5.${n}:80`] })
  expect(await found()).toBe('NXDOMAIN,NXDOMAIN')
  for (const id of ['a', 'b']) register(id, 1)
  expect(await found()).toBe('web.service.rollcall,NXDOMAIN')
  register('a', 2)
  expect(await found()).toBe('web.service.rollcall,web.service.rollcall')
  plane.cancel(dns.app.ref({ id: 'b' }))
  const { resources } = await add(dns, 'db', { hostname: 'db2', ip: '10.0.5.2' })
  expect(await found()).toBe('NXDOMAIN,db2.node.rollcall')
  // More changes than the feed keeps.
  for (let n = 0; n < 50; n += 1) register('a', 3 + (n % 2))
  register('a', 1)
  await dns.app.catalog.catalog.resources.delete({ type: 'machine', id: resources[0]?.id ?? '' })
  plane.core.completeness.startOver(plane.core.time.nowMs())
  expect(await found()).toBe('web.service.rollcall,SERVFAIL')
})
