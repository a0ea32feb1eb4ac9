import { cpus, hostname, totalmem } from 'node:os'
import { expect, test } from 'vitest'
import { machineAddresses, osName, readMachineFacts } from './machine-facts.ts'

function face(address: string, internal = false) {
  const family = address.includes(':') ? 'IPv6' : 'IPv4'
  return { address, internal, family, mac: '', cidr: `${address}/16` } as const
}

test('lists IPv4 first, and omits loopback and link-local addresses', () => {
  const all = [
    face('127.0.0.1', true),
    face('fe80::1'),
    face('2001:db8::5'),
    face('192.0.2.5'),
    face('172.17.0.1'),
    face('192.0.2.5'),
  ]
  expect(machineAddresses({ eth0: all }, []).addresses).toEqual([
    '192.0.2.5',
    '172.17.0.1',
    '2001:db8::5',
  ])
})

test('uses the loopback address for a machine without a network', () => {
  const interfaces = { lo: [face('127.0.0.1', true)], eth0: [face('fe80::1')] }
  expect(machineAddresses(interfaces, [])).toEqual({ addresses: ['127.0.0.1'], bridges: [] })
})

test('lists the addresses of host-only bridges last, and reports their networks', () => {
  const docker0 = [face('172.17.0.1'), face('fe80::1'), face('192.0.2.5')]
  const eth0 = [face('2001:db8::5'), face('192.0.2.5')]
  expect(machineAddresses({ docker0, eth0 }, ['docker0'])).toEqual({
    addresses: ['192.0.2.5', '2001:db8::5', '172.17.0.1'],
    bridges: ['172.17.0.1/16'],
  })
})

test('a bridge with the only address of the machine is not host-only', () => {
  expect(machineAddresses({ docker0: [face('172.17.0.1')] }, ['docker0'])).toEqual({
    addresses: ['172.17.0.1'],
    bridges: [],
  })
})

test.each([
  [
    'NAME=Debian\nPRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\nID=debian\n',
    'Debian GNU/Linux 12 (bookworm)',
  ],
  ["PRETTY_NAME='Arch Linux'", 'Arch Linux'],
  ['PRETTY_NAME=Void\n', 'Void'],
  ['PRETTY_NAME="Joe\\"s OS"\n', 'Joe"s OS'],
  ['NAME=x\n', undefined],
  ['PRETTY_NAME=""\n', undefined],
])('reads the name from %j', (text, name) => {
  expect(osName(text)).toBe(name)
})

test('reads the facts of this machine', () => {
  const facts = readMachineFacts('PRETTY_NAME=Test', () => [])
  expect(facts).toMatchObject({ hostname: hostname(), memoryBytes: totalmem(), os: 'Test' })
  expect(facts.cores).toBeGreaterThan(0)
  expect(facts.cores).toBeLessThanOrEqual(cpus().length)
  expect(facts.addresses.length).toBeGreaterThan(0)
  expect(readMachineFacts(undefined, () => []).os).toBe(process.platform)
})
