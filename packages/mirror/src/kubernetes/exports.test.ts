import { expect, test } from 'vitest'
import type { Instance } from '@rollcall/protocol'
import { instanceOf } from '@rollcall/runtime/testing'
import { copiesIn, exportsOf, servicePortsOf, slicesOf } from './exports.ts'

const SERVICE = {
  metadata: { name: 'db', uid: 'u', labels: { 'rollcall/owner': 'east' } },
  spec: {},
}

function exported(instances: readonly Partial<Instance>[], name = 'db') {
  const skipped: string[] = []
  const all = instances.map((one, at) => instanceOf({ id: `i${at}`, ...one }))
  return { entries: exportsOf(name, all, (sentence) => skipped.push(sentence)), skipped }
}

const at = (...addresses: string[]) => ({ addresses })
const port = (name: string, number: number, protocol = 'TCP') => ({ name, port: number, protocol })

test.each([
  'http://127.0.0.2:80',
  'http://0.0.0.0:80',
  'http://169.254.1.1:80',
  'http://224.0.0.1:80',
  'http://[::]:80',
  'http://[0:0:0:0:0:0:0:1]:80',
  'http://[fe80::1]:80',
  'http://[fe80::1%eth0]:80',
  'http://[ff02::1]:80',
  'http://[::ffff:198.51.100.1]:80',
  'http://198.51.100.01:80',
  'http://198.51.100.1:0',
  'http://198.51.100.1:65536',
  'http://db.example.com:80',
  '198.51.100.1',
])('skips an instance at %s, which would fail its whole slice', (address) => {
  const { entries, skipped } = exported([at(address), at(address, 'http://198.51.100.1:80')])

  expect(entries).toMatchObject([{ id: 'i1', fields: { ip: '198.51.100.1' } }])
  expect(skipped).toEqual([expect.stringMatching(/^Cannot export "i0" of "db": /)])
})

test.each([
  ['ORDERS', 'orders'],
  ['a', 'a'],
  ['a'.repeat(63), 'a'.repeat(63)],
  ...['a'.repeat(64), 'a.b', 'a_b', '1st', 'a-'].map((name) => [name, undefined]),
])('the service %s gets the name %s', (name, due) => {
  const { entries, skipped } = exported([at('http://198.51.100.1:80')], name)

  expect([entries[0]?.service, skipped.length]).toEqual([due, due ? 0 : 1])
})

test('an endpoint has the ports of its first address, in the spelling of Kubernetes', () => {
  const host = '[2001:DB8:0:0::1]'
  const others = [`HTTP://${host}:81/a`, 'http://198.51.100.1:82', `udp://${host}:53`]

  const { entries } = exported([at(`http://${host}:80`, ...others, `git+ssh://${host}:22`)])

  const ports = [port('http', 80), port('http-2', 81), port('udp', 53, 'UDP'), port('gitssh', 22)]
  expect(entries[0]?.fields).toEqual({ ip: '2001:db8::1', ports, zone: 'z1' })
})

test('only instances of the own site that get traffic are ready', () => {
  const kinds = [
    {},
    { status: 'down' },
    { weight: 0 },
    { heldSince: 1 },
    { homeZone: 'west' },
  ] as const

  const { entries } = exported(kinds.map((one) => ({ ...at('http://198.51.100.1:80'), ...one })))

  expect(entries.map(({ status }) => status)).toEqual([
    'ready',
    ...Array.from({ length: 3 }, () => 'not-ready'),
  ])
})

test('a Service keeps its ports, and gets no two with one name or number', () => {
  const addresses = ['http://198.51.100.1:81', 'ftp://198.51.100.1:80', 'udp://198.51.100.1:80']
  const { entries } = exported([
    at(...addresses),
    at('udp://198.51.100.2:53', 'grpc://198.51.100.2:90'),
  ])

  const ports = servicePortsOf(entries.toReversed(), [port('http', 80)])

  expect(ports).toEqual([port('http', 80), port('udp', 80, 'UDP'), port('grpc', 90)])
})

test('a slice has one family, one list of ports and 1,000 endpoints, and gives its copies back', () => {
  const many = Array.from({ length: 1_001 }, () => at('http://198.51.100.1:80'))
  const odd = [at('http://[2001:db8::1]:80'), { ...at('http://198.51.100.1:81'), weight: 0 }]
  const metadata = { 'rollcall-mirror': 'to-east 0' }
  const copies = exported([...odd, ...many]).entries.map((one) => ({ ...one, place: '', metadata }))

  const slices = slicesOf(copies, SERVICE)

  const shapes = slices.map((one) => [one.addressType, one.ports?.[0]?.port, one.endpoints?.length])
  expect(shapes).toEqual([
    ['IPv6', 80, 1],
    ['IPv4', 81, 1],
    ['IPv4', 80, 1_000],
    ['IPv4', 80, 1],
  ])
  expect(new Set(slices.map((one) => one.metadata.name)).size).toBe(4)
  expect(slices.flatMap(copiesIn)).toEqual(copies.toSorted((a, b) => (a.id < b.id ? -1 : 1)))
  expect(slicesOf(copies.toReversed(), SERVICE)).toEqual(slices)
})

test('a port keeps the name that it has in the Service when its scheme changes', () => {
  const service = { ...SERVICE, spec: { ports: [port('http', 8080), port('grpc', 9090)] } }
  const portsAt = (...addresses: string[]) =>
    slicesOf(exported([at(...addresses)]).entries, service).flatMap(({ ports }) => ports)

  expect(portsAt('https://198.51.100.1:8080')).toEqual([port('http', 8080)])
  expect(portsAt('https://198.51.100.1:8443')).toEqual([port('https', 8443)])
  expect(portsAt('udp://198.51.100.1:8080')).toEqual([port('udp', 8080, 'UDP')])
  expect(portsAt('grpc://198.51.100.1:8080')).toEqual([port('grpc', 8080)])
  expect(portsAt('https://198.51.100.1:8080', 'http://198.51.100.1:80')).toEqual([
    port('https', 8080),
    port('http', 80),
  ])
})
