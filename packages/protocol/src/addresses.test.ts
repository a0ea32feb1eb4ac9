import { expect, test } from 'vitest'
import { checkPorts, isLoopback, isLoopbackAddress, isWildcard, serverUrl } from './addresses.ts'

test.each([
  '127.0.0.1',
  '127.255.255.254',
  '::1',
  '[::1]',
  '::1%lo',
  '0:0:0:0:0:0:0:1',
  '::ffff:127.0.0.1',
  '::FFFF:7f00:2',
  'localhost',
  'LOCALHOST',
])('%s is loopback', (host) => {
  expect(isLoopback(host)).toBe(true)
})

test.each([
  '0.0.0.0',
  '::',
  '10.0.0.1',
  '128.0.0.1',
  '126.255.255.255',
  '127.0.0.256',
  '::2',
  ':::1',
  '::ffff:10.0.0.1',
  'fe80::1%lo',
  '127.1',
  'localhost.example.org',
  '127.0.0.1.example.org',
  '',
])('%j is not loopback', (host) => {
  expect(isLoopback(host)).toBe(false)
})

test('reads the host of an address', () => {
  const local = ['tcp://127.0.0.2:1', 'http://[::1]:80/a', 'https://localhost', 'a://[::1%1]:1']
  const others = ['http://10.0.0.1:80/127.0.0.1', 'http://127.example.org:80', '127.0.0.1']
  expect([...local, ...others].filter(isLoopbackAddress)).toEqual(local)
})

test.each([
  'http://h:99999',
  'http://h:65536/path',
  'http://h:0',
  'http://[::1]:00',
  'grpc://user:1@h:70000?secure=1',
  '10.0.0.1:123456',
])('refuses %s, unless it is registered', (address) => {
  expect(() => checkPorts(['http://h:1', address])).toThrow(`"${address}" has the port`)
  expect(() => checkPorts([address], [address])).not.toThrow()
})

test.each([
  'http://h:65535',
  'http://h:80/a:0',
  'http://[fe80::0]',
  'fe80::0',
  'redis://user:0@h',
  'unix:///run/a:0',
  'rpc:aaa',
])('accepts %s', (address) => {
  expect(() => checkPorts([address])).not.toThrow()
})

test.each(['a.example:7070', '10.0.0.1:80', '[::1]:7070'])('%s gets a scheme', (text) => {
  expect([serverUrl(text, {}), serverUrl(text, { ca: 'ca.pem' })]).toEqual([
    `http://${text}`,
    `https://${text}`,
  ])
})

test.each(['http://a:1', 'a', 'a:99999', 'user:1@a:1', '::1:7070', ''])('"%s" stays', (text) => {
  expect(serverUrl(text, { ca: 'ca.pem' })).toBe(text)
})

test('only the unspecified address of each IP family is a wildcard', () => {
  const hosts = ['0.0.0.0', '::', '::1', '10.0.0.0', '', undefined]

  expect(hosts.filter(isWildcard)).toEqual(['0.0.0.0', '::'])
})
