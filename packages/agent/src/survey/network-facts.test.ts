import { expect, test } from 'vitest'
import { interfacesOf } from '../testing/surveys.ts'
import { parseNetworkChoice } from './network-choice.ts'
import { networkFacts, separateNetworks } from './network-facts.ts'

test('never chooses loopback or a host-only bridge', () => {
  const interfaces = interfacesOf('lo 127.0.0.1/8 10.5.0.1/32; eth0 10.0.0.1/24; br0 10.88.0.1/16')
  const choice = parseNetworkChoice('*')

  const { chosen } = networkFacts(interfaces, { bridgeNames: ['br0'], choice })

  expect(chosen).toEqual(['10.5.0.1', '10.0.0.1'])
})

test('chooses only the addresses that the option matches', () => {
  const interfaces = interfacesOf('eth0 10.0.0.1/24; eth1 10.9.0.1/24')
  const choice = parseNetworkChoice('eth1')
  expect(networkFacts(interfaces, { bridgeNames: [], choice }).chosen).toEqual(['10.9.0.1'])
})

test("reads the temporary addresses from the kernel's table", () => {
  const ipv6Table = [
    '20010db8000000000000000000000005 02 40 00 00     eth0',
    '20010db80000000011112222333300aa 02 40 00 01     eth0',
    '20010db80000000011112222333300bb 1a3 40 00 c8     eth0',
    '00000000000000000000000000000001 01 80 10 80       lo',
  ].join('\n')
  expect(networkFacts({}, { bridgeNames: [], ipv6Table })).toEqual({
    assigned: [],
    chosen: undefined,
    temporary: ['2001:db8::1111:2222:3333:aa', '2001:db8::1111:2222:3333:bb'],
  })
})

test.for([
  ['dual stack', 'eth0 10.0.0.1/24 fd00::1/64 2001:db8::1/64', '10.0.0.1/24'],
  ['dual stack, with IPv6 first', 'eth0 fd00::1/64 10.0.0.1/24', '10.0.0.1/24'],
  ['IPv6 with two prefixes', 'eth0 fd00::1/64 2001:db8::1/64', 'fd00::1/64'],
  ['floating addresses', 'eth0 10.0.0.1/24 10.0.0.9/24; eth0:1 192.0.2.1/32', '10.0.0.1/24'],
  ['two cards in one network', 'eth0 10.0.0.1/24; eth1 10.0.0.2/32', '10.0.0.1/24'],
  ['a network inside another', 'eth0 10.0.0.1/24; eth1 10.0.1.1/16', '10.0.0.1/24'],
  ['a storage network', 'eth0 10.0.0.1/24; eth1 10.9.0.1/24', '10.0.0.1/24 10.9.0.1/24'],
  ['two networks on one card', 'eth0 10.0.0.1/24 10.9.0.1/24', '10.0.0.1/24 10.9.0.1/24'],
  ['a storage network with IPv6', 'eth0 10.0.0.1/24; eth1 fd09::1/64', '10.0.0.1/24 fd09::1/64'],
  ['cards without subnets', 'ens4 10.0.0.1/32; ens5 10.9.0.1/32', '10.0.0.1/32 10.9.0.1/32'],
  [
    'too many',
    'a 10.1.0.1/24 10.2.0.1/24 10.3.0.1/24 10.4.0.1/24',
    '10.1.0.1/24 10.2.0.1/24 10.3.0.1/24',
  ],
] as const)('finds the networks of %s', ([, machine, expected]) => {
  const { assigned } = networkFacts(interfacesOf(machine), { bridgeNames: [] })
  expect(separateNetworks(assigned, 3).join(' ')).toBe(expected)
})
