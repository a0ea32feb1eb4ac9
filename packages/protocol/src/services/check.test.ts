import { expect, test } from 'vitest'
import { checksText, endpointOf } from './check.ts'

const ADDRESS = 'postgres://db.test:5432/shop'

test.each([
  ['tcp', ADDRESS, 'tcp false db.test 5432 '],
  ['http:/health?all=1#top', 'tcp://[::1]:80', 'http false ::1 80 /health?all=1'],
  ['https:/a b', ADDRESS, 'http true db.test 5432 /a%20b'],
  ['https://web.test', undefined, 'http true web.test 443 /'],
  ['https://web.test:80?x', undefined, 'http true web.test 80 /?x'],
  ['grpc', ADDRESS, 'grpc false db.test 5432 '],
  ['grpcs://10.0.0.7:9000/pay.Shop', ADDRESS, 'grpc true 10.0.0.7 9000 pay.Shop'],
  ['http://0x7f.1:81/', undefined, 'http false 127.0.0.1 81 /'],
])('%s at %s', (target, address, expected) => {
  expect(Object.values(endpointOf(target, address)).join(' ')).toBe(expected)
})

test.each([
  ['ping', ADDRESS, 'is not known'],
  ['/health', ADDRESS, 'is not known'],
  ['http:health', ADDRESS, 'is not known'],
  ['http://', ADDRESS, 'is not known'],
  ['tcp://h:99999', ADDRESS, 'is not known'],
  ['tcp', undefined, 'needs an address'],
  ['tcp://db.test', ADDRESS, 'needs a port'],
  ['tcp:/health', ADDRESS, 'cannot have a path'],
  ['tcp://me:secret@h:1', ADDRESS, 'The check "tcp://h:1" cannot send a user'],
  ['http://me:sec/r#et@h/?key=secret', ADDRESS, 'The check "http://h/" is not known'],
])('refuses %s at %s', (target, address, message) => {
  expect(() => endpointOf(target, address)).toThrow(message)
})

test('the published text has no query and no command', () => {
  expect(checksText([{ target: 'http:/a b?key=secret' }, {}])).toBe('http:/a%20b command')
})
