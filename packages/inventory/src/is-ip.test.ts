import { expect, test } from 'vitest'
import { isIp } from './is-ip.ts'

test.each([
  '0.0.0.0',
  '255.249.199.99',
  '10.0.0.1/0',
  '10.0.0.1/32',
  '::',
  'FD00::1/128',
  '1:2:3:4:5:6:7:8',
  '::ffff:10.0.0.1',
  'fe80::1%eth0.7/64',
])('"%s" is an IP address', (text) => {
  expect(isIp(text)).toBe(true)
})

test.each([
  '',
  'web',
  '10.0.0',
  '10.0.0.1.2',
  '10.0.0.256',
  '10.0.0.01',
  ' 10.0.0.1',
  '10.0.0.1:80',
  '10.0.0.1/',
  '10.0.0.1/33',
  'fd00::1/129',
  'fe80::1%',
  '1::2::3',
  '[::1]',
  '::1]#',
  '00:11:22:33:44:55',
])('"%s" is no IP address', (text) => {
  expect(isIp(text)).toBe(false)
})
