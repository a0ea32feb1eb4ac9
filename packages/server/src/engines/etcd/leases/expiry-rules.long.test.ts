import { expect, test } from 'vitest'
import { expiryStep, renewalStep } from './expiry-rules.ts'
import { explore, type ExpiryRules } from './testing/expiry-model.ts'

const RULES = { expiryStep, renewalStep }
const LIVE = { phase: 'live', ttlMs: 7_000, modRevision: 5, member: 'm', term: '2' } as const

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
    expiryStep: (record, times) =>
      expiryStep(
        record,
        times.map((time) => ({ ...time, member: record.member })),
      ),
  },
  'a node believes the revision that comes with the time': {
    expiryStep: (record, times) => expiryStep(record, [...times, ...times]),
  },
  'a node believes any member that answers twice': {
    expiryStep: (record, times) => expiryStep({ ...record, modRevision: 0 }, times),
  },
  'a node omits the phase "expiring"': {
    expiryStep: (record, times) =>
      expiryStep(record.phase === 'live' ? { ...record, phase: 'expiring' } : record, times),
  },
  'a node omits the phase "expired"': {
    expiryStep: (record, times) => {
      const step = expiryStep(record, times)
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

test('behind a load balancer, the second answer of a member that has the record counts', () => {
  const stepAfter = (...members: string[]) =>
    expiryStep(
      LIVE,
      members.map((member) => ({ member, remainingMs: -1_000, revision: 5 })),
    )

  expect([stepAfter(), stepAfter('a'), stepAfter('a', 'b')]).toEqual(['ask', 'ask', 'ask'])
  expect([stepAfter('a', 'b', 'a'), stepAfter('m')]).toEqual(['expiring', 'expiring'])
})

test('a renewal is repeated if a proxy has answered with the remaining time', () => {
  const steps = [6, 1_000_006, 7, 1_000_007].map((seconds) =>
    renewalStep({ seconds, term: '2' }, LIVE),
  )

  expect(steps).toEqual(['retry', 'retry', 'confirm', 'confirm'])
})

test('a renewal is repeated if its member does not know a lease that exists', () => {
  expect(renewalStep({ seconds: 0, term: '2' }, LIVE)).toBe('retry')
})
