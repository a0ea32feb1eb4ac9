import { expect, test } from 'vitest'
import {
  hostOnlyBridges,
  rememberedBridges,
  type Interfaces,
  type NetworkFiles,
} from './host-bridges.ts'

const MAC = '02:42:00:00:00:01'
const FOLDERS: Readonly<Record<string, string[]>> = {
  veth: ['uevent'],
  tap: ['uevent', 'tun_flags'],
  card: ['uevent', 'device'],
  macvlan: ['uevent', 'lower_eth0'],
  vxlan: ['uevent'],
}
const HEADING = 'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\n'
const ANY = '0'.repeat(32)
const route = (name: string, flags = '0003', mask = '00000000'): string =>
  `${name}\t00000000\t010200C0\t${flags}\t0\t0\t0\t${mask}\t0\t0\t0\n`
const route6 = (name: string, flags: string, length = '00'): string =>
  `${ANY} ${length} ${ANY} 00 ${ANY} 00000400 00000001 00000000 ${flags}     ${name}\n`

interface Network {
  readonly name?: string
  readonly address?: string
  /** Null if `/sys` has no bridge of this name. */
  readonly ports?: readonly string[] | null
  readonly macInSys?: string
  readonly routes?: string
  readonly routes6?: string
}

function setUp(network: Network): [Interfaces, NetworkFiles] {
  const { name = 'docker0', address = '172.17.0.1', ports = ['veth'], macInSys = MAC } = network
  const { routes = route('eth0') + route(name, '0001', '0000FFFF') } = network
  const texts: Record<string, string> = {
    'net/route': HEADING + routes,
    'net/ipv6_route': route6('lo', '00200200') + (network.routes6 ?? ''),
    [`${name}/address`]: `${macInSys}\n`,
    'vxlan/uevent': 'DEVTYPE=vxlan\nINTERFACE=vxlan\n',
    'veth/uevent': 'INTERFACE=veth\n',
  }
  const text = (path: string) => texts[path]
  const names = (path: string) => (path === `${name}/brif` ? (ports ?? undefined) : FOLDERS[path])
  const card = (ip: string) =>
    [{ address: ip, family: 'IPv4', internal: false, mac: MAC, cidr: null }] as const
  return [
    { eth0: card('192.0.2.1'), [name]: [...card(address), ...card('172.17.0.9')] },
    { proc: { text }, devices: { text, names } },
  ]
}

test.each<[string, Network]>([
  ['docker0', {}],
  ['docker0 on a machine without routes', { routes: '' }],
  ['docker0 that /sys does not show', { ports: null }],
  ['docker0 while /sys shows that of another namespace', { ports: ['card'], macInSys: '0' }],
  ['docker0 with its own IPv6 network', { routes6: route6('docker0', '00000001', '40') }],
  ['a network of Docker Compose', { name: 'br-0123456789ab', ports: null }],
  ['the default network of libvirt', { name: 'virbr0', ports: ['tap'] }],
  ['a bridge of containers with any name', { name: 'apps' }],
  ['the same with an IPv6 uplink', { name: 'apps', routes: '', routes6: route6('eth0', '3') }],
])('%s is host-only', (_, network) => {
  expect(hostOnlyBridges(...setUp(network))).toEqual([network.name ?? 'docker0'])
})

test.each<[string, Network]>([
  ['a network card', { ports: ['veth', 'card'] }],
  ['a port on top of a card', { ports: ['macvlan'] }],
  ['a tunnel', { ports: ['vxlan'] }],
  ['the default route', { routes: route('docker0', '0001') }],
  ['a route through a gateway', { routes: route('docker0', '0003', '000000FF') }],
  ['the default route of IPv6', { routes6: route6('docker0', '00000001') }],
  ['an IPv6 route through a gateway', { routes6: route6('docker0', '00000003', '40') }],
  ['an unknown name and no uplink beside it', { name: 'br0', routes: '' }],
  ['an unknown name and a later address', { name: 'br0', address: '172.17.0.11' }],
  ['an unknown name and a tap, as for a VPN', { name: 'br0', ports: ['veth', 'tap'] }],
  ['an unknown name in the /sys of another namespace', { name: 'br0', macInSys: '0' }],
  ['a name that only resembles a known one', { name: 'br-lan', ports: null }],
])('a bridge with %s is a real network', (_, network) => {
  expect(hostOnlyBridges(...setUp(network))).toEqual([])
})

test('notices a new address at once, and a new route within 15 surveys', () => {
  const [interfaces, files] = setUp({})
  let routes = ''
  const bridgesAmong = rememberedBridges({ ...files, proc: { text: () => routes } })
  expect([bridgesAmong({}), bridgesAmong(interfaces)]).toEqual([[], ['docker0']])
  routes = route('docker0')
  const later = Array.from({ length: 15 }, () => bridgesAmong(interfaces))
  expect(later.slice(-2)).toEqual([['docker0'], []])
})
