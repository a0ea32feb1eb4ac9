import { expect, test } from 'vitest'
import { matcher } from './filter.ts'
import { machinesOf, rankOfMachine, textsOfMachine, withFailures } from './machines.ts'
import { byRank } from './order.ts'
import { group, machine, service } from './testing/rows.ts'

const MACHINES = withFailures(
  machinesOf([
    machine('a', 'shop/web', { ip: '10.0.0.1' }),
    machine('b', 'shop/web', { status: 'dead' }),
    machine('C', 'pool'),
    machine('a', 'shop/db', { ip: '10.0.0.1', status: 'offline' }),
    machine('a', 'shop/db', { ip: '10.0.0.1', status: 'offline' }),
  ]),
  [
    service('orders', [
      group('down', 2, { hostnames: ['c', 'x'] }),
      group('held', 1, { hostnames: ['c'] }),
    ]),
  ],
)

test('a machine in two namespaces counts once', () => {
  expect(MACHINES).toMatchObject([
    { hostname: 'a', status: 'offline', addresses: ['10.0.0.1'], resources: { length: 2 } },
    { hostname: 'b' },
    { hostname: 'C' },
  ])
})

test('machines with failing services come first, then dead ones', () => {
  expect(
    byRank(MACHINES, rankOfMachine).map(({ hostname, failing }) => [hostname, ...failing]),
  ).toEqual([['C', 'orders'], ['b'], ['a']])
})

test.each([
  ['shop/db', 'a'],
  ['10.0.0', 'a'],
  ['Dead', 'b'],
  ['failing', 'C'],
  ['orders', 'C'],
])('the filter "%s" finds the machine %s', (typed, hostname) => {
  expect(MACHINES.filter(matcher(typed, textsOfMachine))).toMatchObject([{ hostname }])
})

test('a failure at an address counts for the only machine that has the address', () => {
  const machines = machinesOf([
    machine('a', 'pool', { ip: '10.0.0.1,10.0.0.9' }),
    machine('b', 'pool', { ip: '10.0.0.9,127.0.0.1' }),
  ])
  const hostnames = ['10.0.0.1', '10.0.0.9', '127.0.0.1']
  const listed = withFailures(machines, [service('orders', [group('down', 3, { hostnames })])])
  expect(listed.map(({ failing }) => failing)).toEqual([['orders'], []])
})
