import { expect, test } from 'vitest'
import { setUpDns, type DnsHarness } from './testing/set-up.ts'

/** Has the leaves `shop/web` and `shop/db`. */
async function withMachines(access?: string): Promise<DnsHarness> {
  const dns = await setUpDns({ rootName: 'loda', ...(access && { access }) })
  const { namespaces } = dns.app.catalog.catalog
  await namespaces.create('', { name: 'shop', kind: 'inner' })
  for (const name of ['web', 'db']) await namespaces.create('shop', { name, kind: 'leaf' })
  await add(dns, 'web', { hostname: 'web-1', ip: '10.0.0.1,172.17.0.1,10.1.0.1,2001:db8::1' })
  await add(dns, 'web', { hostname: 'web-2', ip: '10.0.0.2', status: 'dead' })
  await add(dns, 'db', { hostname: 'DB1.example.org', ip: '192.168.0.3' })
  return dns
}

function add(dns: DnsHarness, leaf: string, properties: Record<string, string>): Promise<unknown> {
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
  expect(new Set(from('10.3.0.1'))).toEqual(new Set(['REFUSED']))
  dns.app.accessFile?.write(access('none'))
  expect(from('10.1.0.1')[0]).toBe('NXDOMAIN')
  expect(dns.lines).toEqual([])
})
