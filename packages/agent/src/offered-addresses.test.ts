import { expect, test } from 'vitest'
import { hostsOf, machineOffer } from './offered-addresses.ts'
import { offersOf } from './registrations.ts'
import { rulesOf } from './testing/rules.ts'
import { machineWith, socketOn, surveyOf } from './testing/surveys.ts'

const STORAGE = 'eth1 10.9.0.1/24; eth0 10.0.0.1/24 fd00::1/64; docker0 172.17.0.1/16'

test.for([
  [undefined, '::', '10.9.0.1 10.0.0.1 fd00::1', ''],
  ['eth0', '::', '10.0.0.1 fd00::1', '10.9.0.1'],
  ['eth0', '0.0.0.0', '10.0.0.1', '10.9.0.1'],
  ['10.0.0.0/16', '0.0.0.0 ::', '10.0.0.1', '10.9.0.1 fd00::1'],
  ['eth0,eth1', '::', '10.9.0.1 10.0.0.1 fd00::1', ''],
  ['eth0', '127.0.0.1 10.9.0.1 10.0.0.1', '127.0.0.1 10.0.0.1', '10.9.0.1'],
  // A listener without a chosen address keeps its addresses.
  ['eth0', '10.9.0.1', '10.9.0.1', ''],
  ['eth0', '127.0.0.1 10.9.0.1', '127.0.0.1 10.9.0.1', ''],
  ['fd00::/8', '0.0.0.0', '10.9.0.1 10.0.0.1', ''],
  ['172.16.0.0/12', '0.0.0.0', '10.9.0.1 10.0.0.1', ''],
] as const)('with the networks %s, a listener on %s offers %s', ([networks, bound, ...hosts]) => {
  const { offered, unoffered } = hostsOf(bound.split(' '), machineWith(STORAGE, networks))
  expect([offered.join(' '), unoffered.join(' ')]).toEqual(hosts)
})

test.for([
  ['usb0 169.254.1.2/16; eth0 10.0.0.1/24', '::', '10.0.0.1'],
  ['usb0 169.254.1.2/16', '::', '169.254.1.2'],
  ['usb0 169.254.1.2/16; eth0 fd00::1/64', '0.0.0.0', '169.254.1.2'],
  ['eth0 fd00::7e/64 fd00::1/64', '::', 'fd00::1'],
  ['eth0 fd00::7e/64', '::', 'fd00::7e'],
  ['eth0 169.254.1.2/16 fd00::7e/64', '::', 'fd00::7e'],
  ['eth0 10.0.0.1/24', 'fe80::1 10.0.0.1', '10.0.0.1'],
  ['eth0 10.0.0.1/24', '::1 fe80::1', '::1 fe80::1'],
  ['eth0 10.169.254.1/24 fd00::fe80:1/64 fd00::1/64', '::', '10.169.254.1 fd00::fe80:1 fd00::1'],
] as const)('link-local and temporary addresses come last: %s on %s', ([text, bound, hosts]) => {
  const machine = { ...machineWith(text), temporary: ['fd00::7e'] }
  expect(hostsOf(bound.split(' '), machine).offered.join(' ')).toBe(hosts)
})

test('omits each of several bridges', () => {
  const machine = machineWith('eth0 10.0.0.1/24; docker0 172.17.0.1/16 172.18.0.1/16')
  expect(hostsOf(['::'], machine)).toEqual({ offered: ['10.0.0.1'], unoffered: [] })
})

test('offers a link-local address that alone is chosen', () => {
  const machine = machineWith('usb0 169.254.1.2/16; eth0 10.0.0.1/24', 'usb0')
  expect(hostsOf(['::'], machine).offered).toEqual(['169.254.1.2'])
})

test('a chosen address identifies a machine that has too many to list', () => {
  const many = Array.from({ length: 20 }, (_, at) => `10.9.0.${at}`)
  const text = `eth1 ${many.map((ip) => `${ip}/24`).join(' ')}; eth0 10.0.0.1/24`
  expect(machineOffer(machineWith(text, 'eth0'))).toMatchObject({
    offered: ['10.0.0.1'],
    unoffered: many.slice(0, 16),
    all: [...many.slice(0, 16), '10.0.0.1'],
  })
})

function registered(text: string, networks?: string) {
  const survey = { ...surveyOf([socketOn(80)]), machine: machineWith(text, networks) }
  return offersOf(survey, { rules: rulesOf('match: {}, checks: [{ command: [true] }]') })
}

test('registers the unoffered addresses for the nodes, and checks an offered one', () => {
  const [machine, listener] = registered(STORAGE, '10.0.0.0/24')

  expect(machine?.registration.body.metadata).toMatchObject({
    addresses: '10.9.0.1,10.0.0.1,fd00::1,172.17.0.1',
    'rollcall.unoffered': '10.9.0.1,fd00::1',
  })
  expect(listener?.registration.body).toMatchObject({
    addresses: ['tcp://10.0.0.1:80'],
    metadata: { 'rollcall.unoffered': '10.9.0.1' },
  })
  expect(listener?.checks).toMatchObject([{ variables: { ROLLCALL_CHECK_ADDRESS: '10.0.0.1' } }])
})

test.for([
  [STORAGE, undefined, '10.9.0.1/24,10.0.0.1/24'],
  [STORAGE, 'eth0', undefined],
  [STORAGE, '*', undefined],
  [STORAGE, 'eth7', 'unmatched'],
  [STORAGE, 'docker0', 'unmatched'],
  ['eth0 10.0.0.1/24; eth1 fe80::1/64', 'eth1', 'unmatched'],
  ['eth0 10.0.0.1/24 fe80::1/64', 'eth0', undefined],
  ['eth0 10.0.0.1/24 fd00::1/64; docker0 172.17.0.1/16; usb0 169.254.1.2/16', undefined, undefined],
] as const)('tells doctor about %s with the networks %s: %s', ([text, networks, expected]) => {
  const [machine] = registered(text, networks)
  expect(machine?.registration.body.metadata?.['rollcall.networks']).toBe(expected)
})
