import { expect, test } from 'vitest'
import { checkPorts } from './ports.ts'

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
