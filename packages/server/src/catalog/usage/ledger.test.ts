import { expect, test } from 'vitest'
import { Ledger } from './ledger.ts'

/** The id `a` has 3 in the env `prod`, and the id `b` has 5 in `test`. */
function setUp() {
  const names = new Map([
    ['a', { name: 'shop', env: 'prod' }],
    ['b', { name: 'shop', env: 'test' }],
  ])
  const ledger = new Ledger((id) => names.get(id))
  ledger.add('a', 3)
  ledger.add('b', 5)
  return { names, ledger }
}

function startCensus(ledger: Ledger) {
  const sums: Record<string, number> = {}
  const steps = ledger.census((name, amount, env) => {
    const key = `${env}/${name}`
    sums[key] = (sums[key] ?? 0) + amount
  })
  return { sums, step: () => steps.next(), finish: () => [...steps] }
}

test('amounts that change during a census are counted once', () => {
  const { ledger } = setUp()
  const census = startCensus(ledger)
  census.step()

  ledger.add('a', -3)
  ledger.add('b', 1)
  ledger.settle()
  census.finish()

  expect(census.sums).toEqual({ 'prod/shop': 0, 'test/shop': 6 })
  expect(ledger.total).toBe(6)
})

test('a rename moves the amount to the new name when the revision is settled', () => {
  const { ledger, names } = setUp()
  const census = startCensus(ledger)
  census.finish()

  ledger.add('a', 0)
  names.set('a', { name: 'mail', env: 'prod' })
  ledger.settle()

  expect(census.sums).toEqual({ 'prod/shop': 0, 'prod/mail': 3, 'test/shop': 5 })
})

test('a new census gets the full amounts, and the previous census gets no more changes', () => {
  const { ledger } = setUp()
  const first = startCensus(ledger)
  first.finish()
  const second = startCensus(ledger)
  second.finish()

  ledger.add('a', 1)
  ledger.settle()

  expect(first.sums).toEqual({ 'prod/shop': 3, 'test/shop': 5 })
  expect(second.sums).toEqual({ 'prod/shop': 4, 'test/shop': 5 })
})
