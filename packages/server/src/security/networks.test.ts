import { expect, test } from 'vitest'
import { clientAddress, forwardedMachine, Networks, networksOf, parseNetwork } from './networks.ts'

const PROXIES = networksOf(['192.0.2.0/24', '127.0.0.1', '::1', 'not an address'])

test.each([
  ['10.1.2.3', '10.1.2.3/32'],
  ['10.1.2.3/32', '10.1.2.3/32'],
  ['10.1.2.3/16', '10.1.0.0/16'],
  ['10.1.2.3/0', '0.0.0.0/0'],
  ['FD00:0::1', 'fd00::1/128'],
  ['fd00::1:1/112', 'fd00::1:0/112'],
])('reads %s as the network %s', (text, network) => {
  expect(parseNetwork(text)).toBe(network)
})

test.each([
  '',
  'db.test',
  '10.1/16',
  '10.1.2.3/',
  '10.1.2.3/33',
  '10.1.2.3/8/8',
  'a/10.1.2.3',
  'fd00::/129',
  'fe80::1%eth0',
])('%j is no network', (text) => {
  expect(parseNetwork(text)).toBeUndefined()
})

test.each([
  ['10.1.2.3', 'rack'],
  ['10.1.3.3', 'site'],
  ['10.2.0.1', 'company'],
  ['::ffff:10.1.2.3', 'rack'],
  ['fe80::1%br-lan.7', 'link'],
  ['11.0.0.1', undefined],
  ['::1', undefined],
  [undefined, undefined],
])('the smallest network with %s is %s, also when it is asked again', (address, name) => {
  const networks = new Networks([
    ['10.1.0.0/16', 'site'],
    ['10.0.0.0/8', 'company'],
    ['10.1.2.0/24', 'rack'],
    ['fe80::/10', 'link'],
  ])
  expect([networks.find(address), networks.find(address)]).toEqual([name, name])
})

test.each([
  ['::ffff:10.0.0.5', undefined, '10.0.0.5'],
  ['::ffff:a00:5', undefined, '::ffff:a00:5'],
  [undefined, undefined, undefined],
  ['10.0.0.5', '10.9.9.9', '10.0.0.5'],
  ['192.0.2.1', '', '192.0.2.1'],
  ['192.0.2.1', '192.0.2.2', '192.0.2.2'],
  ['::ffff:192.0.2.1', '::ffff:10.0.0.5', '10.0.0.5'],
  ['192.0.2.1', '10.9.9.9, 10.0.0.5,192.0.2.2', '10.0.0.5'],
  ['192.0.2.1', '10.0.0.5:4711', '10.0.0.5'],
  ['192.0.2.1', '[fd00::1]', 'fd00::1'],
  ['192.0.2.1', '[fd00::1]:4711', 'fd00::1'],
  ['192.0.2.1', 'fd00::1:80', 'fd00::1:80'],
  ['192.0.2.1', '1:2::3', '1:2::3'],
  ['192.0.2.1', 'f[d00::1]', undefined],
  ['192.0.2.1', '[fd00::1]f', undefined],
  ['192.0.2.1', '10.0.0.5, unknown', undefined],
  ['192.0.2.1', '10.0.0.5,', undefined],
])('a request from %s that is forwarded for %j is of the client %s', (from, header, client) => {
  expect(clientAddress(from, header, PROXIES)).toBe(client)
})

test.each([
  ['10.0.0.5', '10.9.9.9', undefined],
  ['192.0.2.1', '10.0.0.5', '10.0.0.5'],
  ['192.0.2.1', '127.0.0.1', '192.0.2.1'],
  ['192.0.2.1', '::1, 192.0.2.2', '192.0.2.2'],
  ['127.0.0.1', '::1', '::1'],
  ['192.0.2.1', 'unknown', undefined],
])('a request from %s that is forwarded for %j is of the machine %s', (from, header, machine) => {
  expect(forwardedMachine(from, header, PROXIES)).toBe(machine)
})
