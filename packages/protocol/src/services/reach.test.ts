import { expect, test } from 'vitest'
import { isLoopback, isLoopbackAddress } from './reach.ts'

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
