import { expect, test } from 'vitest'
import { parseNetworkChoice } from './network-choice.ts'

const ADDRESSES = [
  ['10.0.0.1', 'eth0'],
  ['fd00::1', 'eth0'],
  ['10.0.1.100', 'eth0:vip'],
  ['10.9.0.1', 'eth0.9'],
  ['192.0.2.1', '6in4'],
] as const

test.for([
  ['10.0.0.0/16', '10.0.0.1 10.0.1.100'],
  ['10.0.0.77/24', '10.0.0.1'],
  ['10.0.0.1', '10.0.0.1'],
  ['10.0.0.0/32', ''],
  ['0.0.0.0/0', '10.0.0.1 10.0.1.100 10.9.0.1 192.0.2.1'],
  ['::/0', 'fd00::1'],
  ['FD00:0::1/128', 'fd00::1'],
  ['eth0', '10.0.0.1 fd00::1 10.0.1.100'],
  ['eth0:vip', '10.0.1.100'],
  ['eth*', '10.0.0.1 fd00::1 10.0.1.100 10.9.0.1'],
  ['eth', ''],
  ['6in4, eth0.9 ,fd00::/8', 'fd00::1 10.9.0.1 192.0.2.1'],
  ['*', '10.0.0.1 fd00::1 10.0.1.100 10.9.0.1 192.0.2.1'],
] as const)('%s chooses "%s"', ([text, expected]) => {
  const choice = parseNetworkChoice(text)
  const chosen = ADDRESSES.filter(([address, name]) => choice(address, name))
  expect(chosen.map(([address]) => address).join(' ')).toBe(expected)
})

test.for([
  '',
  'eth0,',
  'eth0 eth1',
  '!eth1',
  '-eth1',
  '10.0.0/24',
  '10.0.0.*',
  '*.1',
  '10.0.0.256',
  '10.0.0.0/33',
  '10.0.0.0/',
  '10.0.0.0/255.255.0.0',
  '10.0.0.1:80',
  'fd00::/129',
  'fd00:::1',
  'fe80::1%eth0',
])('rejects %j', (text) => {
  expect(() => parseNetworkChoice(text)).toThrow(/^--networks .* neither a network/)
})
