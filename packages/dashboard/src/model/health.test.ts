import type { GoneInstance } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { matcher } from './filter.ts'
import {
  badgesOf,
  isFailing,
  ON_LOOPBACK,
  rankOfInstance,
  rankOfService,
  textsOfInstance,
  textsOfService,
  withOverdue,
} from './health.ts'
import { byRank, inOrderOf } from './order.ts'
import { group, instance, service } from './testing/rows.ts'

const left = (reason: GoneInstance['reason']) => ({
  gone: [{ zone: 'east', id: 'a', at: 1, reason }],
})

test('services that fail come first, and those without an instance that is up before them', () => {
  const services = [
    service('infra.machine', [group('up', 1)]),
    service('healthy', [group('older', 1)]),
    service('ended', [group('gone', 1)], left('cancelled')),
    service('drained', [group('out_of_service', 2)]),
    service('lost-one', [group('up', 1), group('gone', 1)], left('evicted')),
    service('held', [group('up', 1), group('held', 9)]),
    service('infra.partly', [group('older', 9), group('down', 1)]),
    service('down', [group('down', 1)]),
    service('lost-all', [group('gone', 1)], left('evicted')),
  ]
  expect(
    byRank(services, rankOfService)
      .map((one) => one.service)
      .join(' '),
  ).toBe('down lost-all held infra.partly drained lost-one healthy ended infra.machine')
})

test('instances that fail come first', () => {
  const instances = [
    instance('up'),
    instance('drained', { status: 'out_of_service' }),
    instance('held', { heldSince: 1 }),
    instance('down', { status: 'down' }),
  ]
  expect(byRank(instances, rankOfInstance).map(({ id }) => id)).toEqual([
    'down',
    'held',
    'drained',
    'up',
  ])
})

test('an earlier order stays, without the rows that have left and with new ones last', () => {
  expect(inOrderOf(['a', 'b', 'c'], ['y', 'c', 'x', 'a'], String)).toEqual(['a', 'c', 'y', 'x'])
})

test.each([
  ['Out of service', { status: 'out_of_service' }],
  ['kept by protection', { heldSince: 1 }],
  ['site unreachable', { unreachableSince: 1 }],
  ['REFUSED down', { status: 'down', statusReason: 'connection refused' }],
  [':5432', { addresses: ['tcp://a:1', 'tcp://a:5432'] }],
  ['canary', { tags: ['canary'] }],
  ['persistent', { persistent: true }],
  ['own machine', { addresses: ['tcp://127.0.0.1:1'] }],
  ['/ready', { metadata: { 'rollcall.checks': 'tcp http:/ready' } }],
] satisfies [string, Parameters<typeof instance>[1]][])(
  'the filter "%s" finds an instance',
  (typed, more) => {
    const matches = matcher(typed, textsOfInstance)
    expect([matches(instance('a', more)), matches(instance('a'))]).toEqual([true, false])
  },
)

test.each(['down', '5.1', 'answers 500', ' orders  west '])(
  'the filter "%s" finds a service',
  (typed) => {
    const down = group('down', 1, { zone: 'west', reasons: ['/health answers 500'] })
    const services = [
      service('orders', [group('up', 1)]),
      service('orders', [down], { versions: ['5.1'] }),
    ]
    expect(services.map(matcher(typed, textsOfService))).toEqual([false, true])
  },
)

test('an instance is marked as local only if all its addresses are loopback', () => {
  const lists = [['tcp://[::1]:1'], ['tcp://127.0.0.1:1', 'tcp://10.0.0.1:1'], []]
  expect(lists.map((addresses) => badgesOf(instance('a', { addresses })))).toEqual([
    [ON_LOOPBACK],
    [],
    [],
  ])
})

test('a service that has lost its last instance fails, unless it was cancelled', () => {
  const services = [
    service('lost', [group('gone', 1)], left('evicted')),
    service('lost-long-ago', [group('gone', 1)], { lostAt: 1 }),
    service('ended', [group('gone', 1)], left('cancelled')),
    service('lost-one', [group('up', 1), group('gone', 1)], left('evicted')),
  ]
  expect(services.map(isFailing)).toEqual([true, true, false, false])
})

test('an instance with an overdue heartbeat comes before those that are up, and is found', () => {
  const overdue = { count: 1, instances: [{ zone: 'east', id: 'b', expiresAt: 1 }] }
  const roll = service('web', [group('up', 3)], { overdue })
  const all = [instance('a'), instance('b', { zone: 'west' }), instance('b')].map((one) =>
    withOverdue(one, roll),
  )
  expect(byRank(all, rankOfInstance)[0]).toBe(all[2])
  expect(all.filter(matcher('overdue', textsOfInstance))).toEqual([all[2]])
  expect(rankOfService(roll)).toBeLessThan(rankOfService(service('web', [group('up', 3)])))
})
