import { expect, test } from 'vitest'
import { expiryStep, renewalStep } from './expiry-rules.ts'
import { explore, type ExpiryRules } from './testing/expiry-model.ts'

const RULES = { expiryStep, renewalStep }
const LIVE = { phase: 'live', member: 'm', term: '2' } as const

test('no interleaving ends a lease within the ttl of a confirmed renewal', () => {
  const { violation, events } = explore(RULES)

  expect(violation).toBeUndefined()
  expect([...events]).toEqual(
    expect.arrayContaining([
      'the client decides: confirm',
      'the client decides: revoke',
      'a node decides: wait',
      'a node decides: revoke',
      'written: live',
      'a write fails',
      'revoked',
    ]),
  )
})

const WEAKER: Record<string, Partial<ExpiryRules>> = {
  'a node believes the time of any member': {
    expiryStep: (record, time) => expiryStep(record, { ...time, member: record.member }),
  },
  'a node omits the phase "expiring"': {
    expiryStep: (record, time) =>
      expiryStep(record.phase === 'live' ? { ...record, phase: 'expiring' } : record, time),
  },
  'a node omits the phase "expired"': {
    expiryStep: (record, time) => {
      const step = expiryStep(record, time)
      return step === 'expired' ? 'revoke' : step
    },
  },
  'a renewal ignores the phase "expiring"': {
    renewalStep: (renewal, record) =>
      renewalStep(renewal, record.phase === 'expiring' ? { ...record, phase: 'live' } : record),
  },
  'a renewal ignores the term': {
    renewalStep: (renewal, record) => renewalStep({ ...renewal, term: record.term }, record),
  },
}

test.each(Object.entries(WEAKER))('a lease ends too early if %s', (_flaw, weaker) => {
  expect(explore({ ...RULES, ...weaker }).violation).toBeDefined()
})

test('a renewal is repeated if its member does not know a lease that exists', () => {
  expect(renewalStep({ seconds: 0, term: '2' }, LIVE)).toBe('retry')
})
