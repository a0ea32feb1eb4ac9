import { expect, test } from 'vitest'
import { CALLERS, type PrincipalLimits } from '../../security/index.ts'
import { thrownBy } from '../../testing/thrown.ts'
import { Account } from './account.ts'

const { rights } = CALLERS.root

function accountWith(limits: PrincipalLimits): Account {
  const account = new Account('pay', rights)
  account.update(rights, limits)
  return account
}

/** Writes until the rate refuses, at most 1,000 times, and returns the number of writes. */
function writeAll(account: Account, nowMs: number): number {
  let count = 0
  for (; count < 1_000 && !thrownBy(() => account.checkRate(nowMs)); count += 1)
    account.noteWrites(1, nowMs)
  return count
}

test.each([1, 3, 7, 50])('at a rate of %d, a pause saves up the writes of one second', (rate) => {
  const account = accountWith({ writesPerSecond: rate })
  expect([0, 1_000, 60_000].map((nowMs) => writeAll(account, nowMs))).toEqual([rate, rate, rate])
})

test('after a burst, the next write fits when its part of the second has passed', () => {
  const account = accountWith({ writesPerSecond: 10 })
  const times = [0, 99, 100, 400]
  expect(times.map((nowMs) => writeAll(account, nowMs))).toEqual([10, 0, 1, 3])
})

test.each([
  [10, 1_000],
  [19, 1_000],
  [20, 2_000],
  [1_000_000, 6_000],
])('after a batch of %d writes at a rate of 10, a client should wait %d ms', (batch, waitMs) => {
  const account = accountWith({ writesPerSecond: 10 })
  account.noteWrites(batch, 0)
  expect(thrownBy(() => account.checkRate(0))).toMatchObject({
    code: 'rate_limited',
    details: { principal: 'pay', what: 'writesPerSecond', limit: 10, retryAfterMs: waitMs },
  })
  expect(writeAll(account, waitMs)).toBeGreaterThan(0)
})

test.each([
  ['raises the rate', { writesPerSecond: 20 }, 20],
  ['lowers the rate', { writesPerSecond: 2 }, 2],
  ['removes the rate', { instances: 1 }, 1_000],
  ['keeps the rate', { writesPerSecond: 5, instances: 1 }, 0],
])('a principal has used up its rate, and a reload %s: %j allows %d writes', (_, next, writes) => {
  const account = accountWith({ writesPerSecond: 5 })
  writeAll(account, 0)
  account.update(rights, next)
  expect(writeAll(account, 0)).toBe(writes)
})

test('reports the writes of the last whole second, also without a rate', () => {
  const account = accountWith({})
  account.noteWrites(2, 5_000)
  account.noteWrites(3, 5_999)
  expect(account.writesOfLastSecond(5_999)).toBe(0)
  account.noteWrites(7, 6_000)
  expect(account.writesOfLastSecond(6_999)).toBe(5)
  expect(account.writesOfLastSecond(8_000)).toBe(0)
})

test('counts refusals, and delays those beyond 100 a second by up to a second', () => {
  const account = accountWith({ instances: 1 })
  const refuse = (count: number) => {
    for (let done = 0; done < count; done += 1)
      thrownBy(() => account.refuse({ what: 'instances', limit: 1 }, 0))
    return account.delayMs(0)
  }
  expect([99, 1, 10, 500].map(refuse)).toEqual([0, 10, 110, 1_000])
  expect(account.refusals).toEqual({ instances: 610 })
  expect(account.delayMs(1_010)).toBe(0)
})
