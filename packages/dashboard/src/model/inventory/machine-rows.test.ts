import { expect, test } from 'vitest'
import { nameOf } from '../names.ts'
import { byRank } from '../order.ts'
import { group, machine, service } from '../testing/rows.ts'
import { notesOf, rankOfMachine, rowForEachMachine, withNewMachines } from './machine-rows.ts'
import { filterRows, matchingResources, parseFilter } from './row-filter.ts'

const ROWS = rowForEachMachine([
  machine('a', 'shop/web', { ip: '10.0.0.1', status: 'online', owner: 'ann' }),
  machine('b', 'shop/web', { status: 'dead' }),
  machine('C', 'pool'),
  machine('a', 'shop/db', { ip: '10.0.0.1', status: 'offline', owner: 'bob' }),
  machine('a', 'shop/db', { ip: '10.0.0.1', status: 'offline', owner: 'bob' }),
])
const NOTES = notesOf(ROWS, [
  service('orders', [
    group('down', 2, { hostnames: ['c', 'x'] }),
    group('held', 1, { hostnames: ['c'] }),
  ]),
])

test('a machine in two namespaces counts once', () => {
  expect(ROWS).toMatchObject([
    { properties: { hostname: 'a', status: 'offline' }, copies: { length: 2 } },
    { properties: { hostname: 'b' } },
    { properties: { hostname: 'C' } },
  ])
})

test('machines with failing services come first, then dead ones', () => {
  const ranked = byRank(ROWS, (row) => rankOfMachine(row, NOTES))
  expect(ranked.map((row) => [nameOf(row), ...NOTES.failingOn(row)])).toEqual([
    ['C', 'orders'],
    ['b'],
    ['a'],
  ])
})

test.each([
  ['shop/db shop/web', 'a'],
  ['10.0.0', 'a'],
  ['Dead', 'b'],
  ['failing', 'C'],
  ['orders', 'C'],
  ['b failing', ''],
  ['owner=bob', 'a'],
  ['owner!=bob', 'a b C'],
  ['owner!=ann,bob', 'b C'],
  ['owner=ann owner=bob', ''],
  ['status=online', 'C'],
])('the filter %j finds the machines %j', (typed, hostnames) => {
  const found = filterRows(ROWS, parseFilter(typed, ROWS, NOTES.textsOf), NOTES.textsOf)
  expect(found.map(nameOf).join(' ')).toBe(hostnames)
})

test.each([
  ['shop/db', 'shop/db:a'],
  ['shop/web 10.0.0', 'shop/web:a'],
  ['owner=bob', 'shop/db:a'],
  ['owner!=bob ip=10.0.0.1', 'shop/web:a'],
  ['ip=10.0.0.1', 'shop/web:a shop/db:a'],
  ['status=offline', 'shop/web:a shop/db:a'],
  ['shop/db shop/web', 'shop/web:a shop/db:a'],
  ['failing', 'pool:C'],
])('under the filter %j, an action applies to %j', (typed, ids) => {
  const filter = parseFilter(typed, ROWS, NOTES.textsOf)
  const found = matchingResources(filterRows(ROWS, filter, NOTES.textsOf), filter, NOTES.textsOf)
  expect(found.map(({ id }) => id).join(' ')).toBe(ids)
})

test('a failure at an address counts for the only machine that has the address', () => {
  const rows = [
    machine('a', 'pool', { ip: '10.0.0.1,10.0.0.9' }),
    machine('a', 'shop', { ip: '10.0.0.1' }),
    machine('b', 'pool', { ip: '10.0.0.9,127.0.0.1' }),
  ]
  const hostnames = ['10.0.0.1', '10.0.0.9', '127.0.0.1']
  const notes = notesOf(rows, [service('orders', [group('down', 3, { hostnames })])])
  expect(rows.map(notes.failingOn)).toEqual([['orders'], ['orders'], []])
})

test('a missing agent is noted if the status hides it and the agents are known', () => {
  const rows = ['active', 'dead', 'offline', ''].map((status) => machine('a', 'pool', { status }))
  rows.push(machine('B', 'pool', { status: 'active' }))
  expect(rows.filter(notesOf(rows, [], new Set(['b'])).agentNoteOf)).toEqual([rows[0]])
  expect(rows.filter(notesOf(rows, []).agentNoteOf)).toEqual([])
})

test('an online machine is noted and ranked as soon as its agent is silent', () => {
  const names = ['well', 'moved', 'stopped', 'late', 'held', 'held-too', 'lost']
  const rows = names.map((name) => machine(name, 'pool'))
  const gone = (id: string, reason: 'evicted' | 'cancelled') => ({ zone: 'a', id, at: 1, reason })
  const overdue = (id: string) => ({ count: 1, instances: [{ zone: 'a', id, expiresAt: 1 }] })
  const groups = [
    group('up', 1, { ids: ['well'] }),
    group('held', 2, { ids: ['held'], hostnames: ['held-too'] }),
  ]
  const services = [
    service('web', [], { overdue: overdue('well') }),
    service('infra.machine', groups, {
      overdue: overdue('LATE'),
      gone: [gone('Lost', 'evicted'), gone('moved', 'evicted'), gone('stopped', 'cancelled')],
    }),
  ]
  const notes = notesOf(rows, services, new Set(['well', 'moved', 'late', 'held', 'held-too']))
  expect(rows.map((row) => `${rankOfMachine(row, notes)} ${notes.agentNoteOf(row)}`)).toEqual([
    '2 undefined',
    '2 undefined',
    '1 no agent',
    ...Array.from({ length: 4 }, () => '0 agent silent'),
  ])
  expect(notes.textsOf(machine('lost', 'pool'))).toEqual(['agent silent'])
})

test('an outdated list of agents says nothing about a machine that has appeared or returned', () => {
  const before = [machine('old', 'pool'), machine('back', 'pool', { status: 'dead' })]
  const now = ['old', 'back', 'New'].map((name) => machine(name, 'pool'))
  expect([...withNewMachines(new Set(['a']), before, now)]).toEqual(['a', 'back', 'new'])
})
