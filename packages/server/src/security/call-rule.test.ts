import { expect, test } from 'vitest'
import { CallRule, directAddress, isLoopbackIp, type CallSettings } from './call-rule.ts'

const CALL_SETTINGS: CallSettings = {
  networks: [],
  trustedProxies: [],
  listensOnlyOnLoopback: true,
  machine: 'here',
  ownAddresses: ['10.0.0.1'],
  registry: [{ host: '127.0.0.1', port: 7070 }],
}
const OPEN = { listensOnlyOnLoopback: false }
const EVERYWHERE = { networks: ['0.0.0.0/0', '::/0'] }
const LAN = { networks: ['10.1.0.0/16', 'fd01::/64'] }
const CLUSTER = {
  ...EVERYWHERE,
  registry: [
    { host: '0.0.0.0', port: 7070 },
    { host: '10.0.0.2', port: 2380 },
    { host: 'localhost', port: 2379 },
    { host: 'n3.test', port: 7071 },
  ],
}

type Row = [from: string | undefined, to: string, port: number, Partial<CallSettings>]

function refusalOf([from, to, port, settings]: Row): string | undefined {
  const rule = new CallRule({ ...CALL_SETTINGS, ...settings })
  return rule.refusal({ request: 'registration', origin: rule.originOf(from) }, to, port)
}

test.for<Row>([
  ['10.0.0.5', '10.0.0.5', 80, {}],
  ['::ffff:10.0.0.5', '10.0.0.5', 80, {}],
  ['10.0.0.5', '::ffff:a00:5', 80, {}],
  ['fd00::5', 'FD00:0:0::5', 80, {}],
  ['10.0.0.5', '10.1.2.3', 80, LAN],
  [undefined, '::ffff:10.1.2.3', 80, LAN],
  [undefined, 'fd01::9', 80, LAN],
  ['127.0.0.1', '127.0.0.9', 80, {}],
  ['::1', '127.0.0.1', 80, {}],
  ['127.0.0.1', '10.0.0.1', 80, {}],
  ['::1', '::ffff:10.0.0.1', 80, OPEN],
  ['10.0.0.1', '172.17.0.1', 80, { ...OPEN, ownAddresses: ['10.0.0.1', '172.17.0.1'] }],
  ['127.0.0.1', '::1', 80, {}],
  ['10.0.0.1', '127.0.0.1', 80, { ...OPEN, networks: ['127.0.0.1'] }],
  ['10.0.0.5', '10.0.0.5', 7070, CLUSTER],
  ['10.0.0.5', '10.0.0.2', 2381, CLUSTER],
  ['10.0.0.5', '10.0.0.1', 2380, CLUSTER],
  ['10.0.0.5', '10.0.0.5', 2379, CLUSTER],
])('a registration from %s lets the node call %s, port %d, with %j', (row) => {
  expect(refusalOf(row)).toBeUndefined()
})

const NEVER = [
  '169.254.169.254',
  '::ffff:169.254.169.254',
  '::ffff:a9fe:a9fe',
  '::a9fe:a9fe',
  '64:ff9b::a9fe:a9fe',
  'fe80::1',
  'fe80::1%eth0',
  'fd00:ec2::254',
  '100.100.100.200',
  '0.0.0.0',
  '0.1.2.3',
  '::',
  '::ffff:0.0.0.0',
  '224.0.0.1',
  'ff02::1',
  '255.255.255.255',
]

test.for<[...Row, says: string]>([
  ['10.0.0.5', '10.0.0.6', 80, {}, 'came from 10.0.0.5'],
  ['10.0.0.5', '10.2.0.1', 80, LAN, 'came from 10.0.0.5'],
  ['127.0.0.1', '10.0.0.2', 80, {}, 'came from 127.0.0.1'],
  ['10.0.0.5', '10.0.0.1', 80, {}, 'came from 10.0.0.5'],
  [undefined, '10.0.0.1', 80, {}, 'through a proxy'],
  ['127.0.0.1', '10.0.0.1', 80, { trustedProxies: ['127.0.0.1'] }, 'through a proxy'],
  ['127.0.0.1', '10.0.0.1', 7070, {}, 'belongs to the registry'],
  ['127.0.0.1', '10.0.0.1', 2379, { ...CLUSTER, networks: [] }, 'belongs to the registry'],
  [undefined, '10.0.0.5', 80, {}, 'through a proxy'],
  ['10.0.0.5', '10.0.0.5', 80, { trustedProxies: ['10.0.0.0/24'] }, 'through a proxy'],
  [undefined, '127.0.0.1', 80, EVERYWHERE, 'through a proxy'],
  ['10.0.0.5', '127.0.0.1', 80, EVERYWHERE, 'from another machine'],
  ['10.0.0.5', '::ffff:127.0.0.1', 80, EVERYWHERE, 'from another machine'],
  ['10.0.0.5', '::1', 80, EVERYWHERE, 'from another machine'],
  ['127.0.0.1', '127.0.0.1', 80, OPEN, 'other machines can reach this node'],
  ['127.0.0.1', '127.0.0.2', 7070, {}, 'belongs to the registry'],
  ['127.0.0.1', '::1', 7070, CLUSTER, 'belongs to the registry'],
  ['10.0.0.1', '10.0.0.1', 7070, CLUSTER, 'belongs to the registry'],
  ['127.0.0.1', '127.0.0.1', 2379, CLUSTER, 'belongs to the registry'],
  ['10.0.0.2', '::ffff:10.0.0.2', 2380, CLUSTER, 'belongs to the registry'],
  ['10.0.0.5', '10.0.0.3', 7071, CLUSTER, 'belongs to the registry'],
  ...NEVER.map((ip): [...Row, string] => [ip, ip, 80, EVERYWHERE, 'cannot allow']),
])('a registration from %s does not let the node call %s, port %d, with %j', (row) => {
  const [from, to, port, settings, says] = row
  const refusal = refusalOf([from, to, port, settings])
  expect(refusal).toContain(says)
  expect(refusal).toContain('--call-networks')
})

test('only a node on the registering machine calls loopback', () => {
  const origin = new CallRule(CALL_SETTINGS).originOf('127.0.0.1')
  const other = new CallRule({ ...CALL_SETTINGS, ...EVERYWHERE, machine: 'there' })
  expect(other.refusal({ request: 'registration', origin }, '127.0.0.1', 80)).toContain(
    'from another machine',
  )
})

test('a node on another machine with the same address does not call it for that client', () => {
  const origin = new CallRule(CALL_SETTINGS).originOf('127.0.0.1')
  const other = new CallRule({ ...CALL_SETTINGS, machine: 'there' })
  expect(other.refusal({ request: 'registration', origin }, '10.0.0.1', 80)).toContain(
    'not in --call-networks',
  )
})

test.for([
  ['127.0.0.1', '127.0.0.1', EVERYWHERE, true],
  ['127.0.0.1', '::ffff:10.0.0.1', {}, true],
  ['127.0.0.1', '10.0.0.1', EVERYWHERE, false],
  ['10.0.0.1', '10.0.0.1', {}, false],
  ['127.0.0.1', '10.0.0.2', {}, false],
  ['10.0.0.5', '10.0.0.1', {}, false],
  ['127.0.0.1', 'localhost', {}, false],
] as const)(
  'a client at %s needs a node on its machine for %s with %j: %s',
  ([from, to, settings, is]) => {
    const rule = new CallRule({ ...CALL_SETTINGS, ...settings })
    expect(rule.isLocalCall(rule.originOf(from), to)).toBe(is)
  },
)

test('a name is refused, since only its address can be judged', () => {
  expect(refusalOf(['10.0.0.5', 'db.test', 80, EVERYWHERE])).toContain('no IP address')
})

test.for(['x-forwarded-for', 'x-forwarded-proto', 'forwarded', 'x-real-ip', 'via'])(
  'the header %s counts as a proxy, also when it is empty',
  (name) => {
    expect(directAddress('10.0.0.5', { host: 'n1' })).toBe('10.0.0.5')
    expect(directAddress('10.0.0.5', { host: 'n1', [name]: '' })).toBeUndefined()
  },
)

test('a header that only resembles one of a proxy does not count', () => {
  expect(directAddress('10.0.0.5', { 'x-via': 'a', 'via-app': 'a' })).toBe('10.0.0.5')
})

test.for([
  ['::ffff:10.0.0.5', { address: '10.0.0.5' }],
  ['fe80::1%br-lan.7', { address: 'fe80::1' }],
  ['10.0.0.1', { address: '10.0.0.1', machine: CALL_SETTINGS.machine }],
  [undefined, {}],
] as const)('a registration from %s is stored with the origin %j', ([from, origin]) => {
  expect(new CallRule(CALL_SETTINGS).originOf(from)).toStrictEqual(origin)
})

test('a node that listens on all IPv6 addresses refuses its port on this machine only', () => {
  const settings = { ...EVERYWHERE, registry: [{ host: '::', port: 7070 }] }
  expect(refusalOf(['10.0.0.5', '10.0.0.1', 7070, settings])).toContain('belongs to the registry')
  expect(refusalOf(['10.0.0.5', '10.0.0.5', 7070, settings])).toBeUndefined()
})

test('only an IP address counts as loopback, since a name may resolve to any address', () => {
  const texts = ['127.0.0.9', '::1', '::ffff:7f00:1', 'localhost', '10.0.0.1']
  expect(texts.filter(isLoopbackIp)).toEqual(['127.0.0.9', '::1', '::ffff:7f00:1'])
})

test.for([
  [{ address: '10.0.0.7' }, '10.0.0.8', 'the heartbeat came from 10.0.0.7, and'],
  [{ address: '10.0.0.7' }, '127.0.0.1', 'the heartbeat came from another machine, and'],
  [{}, '10.0.0.8', 'the heartbeat came through a proxy, and'],
  [{}, '127.0.0.1', 'the heartbeat came through a proxy, and'],
  [undefined, '10.0.0.8', 'the heartbeat has no known origin yet, and'],
  [undefined, '127.0.0.1', 'the heartbeat has no known origin yet, and'],
] as const)('a refusal names the request and its origin: %j calls %s', ([origin, to, text]) => {
  const rule = new CallRule(CALL_SETTINGS)
  expect(rule.refusal({ request: 'heartbeat', origin }, to, 80)).toContain(text)
})
