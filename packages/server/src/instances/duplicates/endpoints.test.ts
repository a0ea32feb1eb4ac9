import { expect, test } from 'vitest'
import { DEFAULT_FACTS } from '../../testing/instances/default-facts.ts'
import { endpointsOf, isSameHostName, isSameLocalHost } from './endpoints.ts'

test.each([
  ['http://[2001:DB8:0::1]:80', 'ip', '2001:db8::1'],
  ['http://Web-1:80', 'name', 'web-1'],
  ['http://localhost:80', 'local', 'localhost'],
  ['http://0.0.0.0:80', 'local', '0.0.0.0'],
])('reads %s as the %s endpoint %s', (address, kind, host) => {
  expect(endpointsOf({ ...DEFAULT_FACTS, addresses: [address] }, undefined)).toEqual([
    { kind, host, port: 80 },
  ])
})

test('adds the IP address that a protocol has registered only to host names', () => {
  const facts = { ...DEFAULT_FACTS, addresses: ['http://web:80', 'http://10.0.0.1:81'] }

  const endpoints = endpointsOf(facts, () => '10.0.0.9')

  expect(endpoints.map(({ host, port }) => `${host}:${port}`)).toEqual([
    'web:80',
    '10.0.0.9:80',
    '10.0.0.1:81',
  ])
})

test.each([
  ['0.0.0.0', '10.0.0.1', true],
  ['localhost', '::1', true],
  ['127.0.0.1', '127.0.0.1', true],
  ['127.0.0.1', '127.0.0.2', false],
  ['localhost', '10.0.0.1', false],
])('%s and %s can be the same socket: %s', (left, right, isSame) => {
  expect(isSameLocalHost(left, right)).toBe(isSame)
  expect(isSameLocalHost(right, left)).toBe(isSame)
})

test.each([
  ['WEB', 'web.east.example', true],
  ['web.East.example.', 'web.east.example', true],
  ['web.west.example', 'web.east.example', false],
  ['web1', 'web2', false],
  ['', '', false],
])('%j and %j name the same host: %s', (left, right, isSame) => {
  expect(isSameHostName(left, right)).toBe(isSame)
  expect(isSameHostName(right, left)).toBe(isSame)
})
