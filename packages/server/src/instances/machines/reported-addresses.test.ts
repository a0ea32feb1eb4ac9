import { expect, test } from 'vitest'
import { hostKey, isOnBridge, reportedAddresses, withoutBridges } from './reported-addresses.ts'

test.each([
  ['WEB-4.Example.org.', 'web-4.example.org'],
  ['2001:DB8:0::1', '2001:db8::1'],
  ['::ffff:192.0.2.1', '192.0.2.1'],
])('%s is the host %s', (left, right) => {
  expect(hostKey(left)).toBe(hostKey(right))
  expect(hostKey(left)).not.toBe(hostKey('web-4'))
})

test('reads the addresses of both kinds of agents in their order, once each', () => {
  const metadata = { addresses: '192.0.2.2, 2001:DB8:0::1,name', ip: '192.0.2.1 192.0.2.2' }
  expect(reportedAddresses(metadata)).toEqual({
    all: ['192.0.2.2', '2001:db8::1', '192.0.2.1'],
    bridges: [],
  })
  expect(reportedAddresses({}).all).toEqual([])
})

test('skips bridges that are malformed', () => {
  const bridges = '172.17.0.1/32,172.18.0.1,172.19.0.1/33,name/8,FD00::1/128,fd00::2/129'
  expect(reportedAddresses({ 'rollcall.bridges': bridges }).bridges).toEqual([
    { ip: '172.17.0.1', prefixLength: 32 },
    { ip: 'fd00::1', prefixLength: 128 },
  ])
})

test('omits the own address of a bridge, but no other address of its network', () => {
  const report = reportedAddresses({
    addresses: '172.17.0.1,192.0.2.1,172.17.0.9,FD00::1',
    'rollcall.bridges': '172.17.0.1/16,fd00:0::1/64',
  })
  expect(withoutBridges(report)).toEqual(['192.0.2.1', '172.17.0.9'])
})

test('reads at most 256 addresses', () => {
  const addresses = Array.from({ length: 300 }, (_, at) => `fd00::${at + 1}`).join()
  expect(reportedAddresses({ addresses }).all).toHaveLength(256)
})

test.each([
  ['172.17.255.2', '172.17.0.1', true],
  ['172.18.0.2', '172.17.0.1', false],
  ['fd00::2', 'fd00::1', true],
  ['fd00::2', '172.17.0.1', false],
  ['', '172.17.0.1', false],
])('"%s" on the bridge %s/16: %s', (ip, own, expected) => {
  expect(isOnBridge(ip, { ip: own, prefixLength: 16 })).toBe(expected)
})
