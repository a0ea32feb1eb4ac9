import type { AccessRule, Area } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { accessText, ChangingAccess } from '../../testing/security/access.ts'
import { Tally } from './tally.ts'

type Rules = Record<string, Omit<AccessRule, 'policy'>[]>

function setUp(area: Area, rules: Rules) {
  const principals = [...new ChangingAccess(accessText(rules)).current.principals.values()]
  const tally = new Tally(area)
  const work = principals.map(({ rights }) => tally.include(rights))
  /** Returns the principals for which an amount under this name counts. */
  const countsFor = (name: string, env?: string) => {
    tally.add(name, 3, env)
    const names = principals.filter(({ rights }) => tally.of(rights) === 3).map((one) => one.name)
    tally.add(name, -3, env)
    return names
  }
  return { work, countsFor }
}

const SERVICES: Rules = {
  all: [{ area: 'services', prefix: '', may: 'write' }],
  pay: [
    { area: 'services', prefix: 'pay', may: 'write' },
    { area: 'services', prefix: 'pay-db', may: 'read' },
    { area: 'services', prefix: 'pay-db-test', may: 'write' },
  ],
  prod: [{ area: 'services', prefix: 'p', env: 'prod', may: 'write' }],
  reader: [{ area: 'services', prefix: '', may: 'read' }],
  keys: [{ area: 'keys', prefix: '', may: 'write' }],
}

test.each([
  ['web', 'prod', ['all']],
  ['pa', 'test', ['all']],
  ['pay', 'test', ['all', 'pay']],
  ['pay-api', 'prod', ['all', 'pay', 'prod']],
  ['pay-db-1', 'test', ['all']],
  ['pay-db-test', 'test', ['all', 'pay']],
])('the service %s in env %s counts for %j, who may write it', (name, env, principals) => {
  expect(setUp('services', SERVICES).countsFor(name, env)).toEqual(principals)
})

test.each([
  ['', ['all']],
  ['bank', ['all', 'bank']],
  ['bank/pay', ['all', 'bank']],
  ['banking', ['all']],
])('the namespace %j counts for %j, since a rule matches whole segments', (name, principals) => {
  const { countsFor } = setUp('namespaces', {
    all: [{ area: 'namespaces', prefix: '', may: 'write' }],
    bank: [{ area: 'namespaces', prefix: 'bank', may: 'write' }],
  })
  expect(countsFor(name)).toEqual(principals)
})

test('principals with equal rules share a sum, whose rules are read once', () => {
  const rules = SERVICES['pay'] ?? []
  const { work, countsFor } = setUp('services', { one: rules, two: rules })
  expect(work).toEqual([3, 1])
  expect([countsFor('pay'), countsFor('web')]).toEqual([['one', 'two'], []])
})
