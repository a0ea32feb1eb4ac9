import { expect, test } from 'vitest'
import { ConnectionWatchers, Waiters } from './waiters.ts'

const SIZE = { weight: 1, bytes: 1 }

function setUp() {
  const waiters = new Waiters(20)
  const enter = (address: string) =>
    waiters.enter({ caller: { address }, ownLimits: { watch: () => () => {} } }, () => {}, SIZE)
  const fill = (address: string, count: number) =>
    Array.from({ length: count }, () => enter(address))
  return { enter, fill }
}

test('one address cannot take all places: the others then get a tenth more', () => {
  const { enter, fill } = setUp()
  fill('10.0.0.1', 20)
  expect(() => enter('10.0.0.1')).toThrow(/already serves 20 watchers/)
  fill('10.0.0.2', 2)
  expect(() => enter('10.0.0.3')).toThrow(/already serves 20 watchers/)
})

test('the limit is exact while no address has more than half of the places', () => {
  const { enter, fill } = setUp()
  const [leave] = fill('10.0.0.1', 11)
  leave?.()
  fill('10.0.0.2', 10)
  expect(() => enter('10.0.0.3')).toThrow(/already serves 20 watchers/)
})

test('the subscriptions of a connection take all their places or none, and give them back', () => {
  const waiters = new Waiters(3)
  const watching = { caller: {}, ownLimits: { watch: () => () => {} } }
  const watchers = new ConnectionWatchers(waiters, 'keys', { address: undefined, cutOff() {} })
  watchers.growTo(11, watching)
  expect(waiters.count).toBe(2)
  expect(() => watchers.growTo(31, watching)).toThrow(/already serves 3 watchers/)
  expect(waiters.count).toBe(2)
  watchers.shrinkTo(10)
  expect(waiters.count).toBe(1)
  watchers.shrinkTo(0)
  expect(waiters.count).toBe(0)
})
