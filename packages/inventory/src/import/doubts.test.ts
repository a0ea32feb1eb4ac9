import { expect, test } from 'vitest'
import { doubtsAbout } from './doubts.ts'

const notesOn = (...rows: Record<string, string>[]) =>
  doubtsAbout(
    'machine',
    rows.map((properties, at) => ({ number: at + 2, properties })),
  )

test.each([
  ['ip', '10.0.0.999', 'is not an IP address'],
  ['ip', '10.0.0', 'is not an IP address'],
  ['ip', '10.0.0.1, 10.0.0.1.5', 'is not an IP address'],
  ['ip', '10.0.0.1:22', 'is not an IP address'],
  ['ip', '10。0。0。1', 'Did you mean "10.0.0.1"?'],
  ['ip', '192,168,100,200', 'is not an IP address'],
  ['ip', '2001:db8:::1', 'is not an IP address'],
  ['ip', '010.000.000.001', 'has leading zeros'],
  ['status', 'active', 'use --map status=lifecycle'],
  ['ip', '10.0.0.1; 10.0.0.2', 'is ignored by DNS'],
  ['IP Address', 'n/a', 'is not an IP address'],
  ['mgmtIp2', '10.0.0.0/33', 'is not an IP address'],
  ['mac_address', '00:1b:44:11:3a', 'is not a MAC address'],
  ['port', '80800', 'is not a port number'],
  ['port', '8080.0', 'is not a port number'],
  ['hostname', 'web 1', 'is not a valid hostname'],
  ['hostname', 'https://web-1', 'is not a valid hostname'],
  ['hostname', 'web..example', 'is not a valid hostname'],
  ['hostname', '10.0.0.256', 'is not an IP address'],
  ['sn', '1.23457E+15', 'a spreadsheet has rounded'],
  ['rack', '#N/A', 'an error message of a spreadsheet'],
  ['owner', 'M\ufffdller', 'a wrong encoding'],
  ['hostname', 'web-1\u200b', '"web-1<U+200B>" contains an invisible character'],
])('warns about the %s %j', (column, value, reason) => {
  expect(notesOn({ [column]: value })).toEqual([expect.stringContaining(reason)])
})

test('is silent about values that are right, and columns that it does not know', () => {
  const right = {
    hostname: 'DB_1.example.org.',
    status: 'offline',
    ip: '10.0.0.1/24, 2001:db8::1,fe80::1%eth0,::ffff:10.0.0.1',
    bmc_ip: '10.0.0.0/24 10.1.0.1',
    ipv6: 'true',
    mac: '00-1B-44-11-3A-B7,001b.4411.3ab7',
    port: 'Gi0/1',
    ship: '10.0.0.999',
    ip_comment: 'none',
    version: '1.2.3.999',
  }
  expect(notesOn(right, { hostname: '数据库-1', ip: '' })).toEqual([])
})

test('joins the rows of one mistake, and finds machines that share an address', () => {
  const ips = ['10.0.0.999', '10.0.0.1', '10.0.0.x', '10.0.0.1', '127.0.0.1', '127.0.0.1']
  const twice = { hostname: 'twice', ip: '10.0.0.2' }
  expect(notesOn(...ips.map((ip, at) => ({ hostname: `m${at}`, ip })), twice, twice)).toEqual([
    'Rows 2 and 4: ip, such as "10.0.0.999", is not an IP address.',
    'Rows 3 and 5: different machines have the ip "10.0.0.1".',
  ])
  const many = Object.fromEntries(Array.from({ length: 30 }, (_, at) => [`c${at}`, '#REF!']))
  expect(notesOn(many).slice(20)).toEqual(['And 10 more doubtful values.'])
})
