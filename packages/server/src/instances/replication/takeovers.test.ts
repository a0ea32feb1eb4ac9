import { expect, test } from 'vitest'
import { keyOfId, testNodes, type TestNode } from '../../testing/instances/replication-harness.ts'
import { HOPS_MAX, TAKEOVERS_MAX } from './constants.ts'

const NAMES = ['n1', 'n2', 'n3']
const REF = { env: 'default', service: 'web', id: 'a' }
const FACTS = { addresses: ['http://10.0.0.1:80'], ttlMs: 9_000 }

/**
 * The home of `web/a` is `n2`, and the messages of `n1` to its peers take 4 s. Node `n1` claims the
 * instance, because a renewal was not delivered in time, or at once because no route is known to work.
 */
function setUpClaim(cause: 'late renewal' | 'no route' = 'late renewal', facts: object = {}) {
  const { start, run, sent, links } = testNodes()
  const [claimant, former] = NAMES.map((name) => start(name, NAMES)) as [TestNode, TestNode]
  run(10_000)
  former.plane.register({ ref: REF, facts: { ...FACTS, ...facts } })
  run(100)
  for (const peer of ['n2', 'n3']) links.slow('n1', peer, 4_000)
  if (cause === 'no route') run(3_200)
  claimant.plane.renew(REF)
  const entry = claimant.plane.core.table.find(keyOfId('a')) ?? expect.unreachable()
  expect(entry.home?.standing).toBe(cause === 'no route' ? 'own' : 'trusted')
  for (let step = 0; step < 100 && entry.home?.standing !== 'own'; step += 1) run(50)
  /** Runs for a time, and returns the receivers of the renewals that `n1` has sent in it. */
  const forwardedIn = (ms: number) => {
    sent.length = 0
    run(ms)
    return sent.flatMap(({ from, to, message }) => {
      const inner = message.kind === 'relay' ? message.message : message
      const receiver = message.kind === 'relay' ? message.to : to
      return from === 'n1' && inner.kind === 'forward' ? inner.renewals.map(() => receiver) : []
    })
  }
  return { claimant, former, forwardedIn, run, sent }
}

test.for(['late renewal', 'no route'] as const)(
  'sends each renewal to the former home once, until it has acknowledged the claim: %s',
  (cause) => {
    const { claimant, forwardedIn } = setUpClaim(cause)
    expect(forwardedIn(1_000)).toEqual(['n2'])
    claimant.plane.renew(REF)
    expect(forwardedIn(4_000)).toEqual(['n2'])
    claimant.plane.renew(REF)
    expect(forwardedIn(1_000)).toEqual([])
  },
)

test('sends no renewal of a cancelled instance', () => {
  const { claimant, forwardedIn } = setUpClaim()
  expect(forwardedIn(1_000)).toEqual(['n2'])
  claimant.plane.cancel(REF)
  expect(forwardedIn(1_000)).toEqual([])
})

test('sends no renewal that would keep outdated content visible', () => {
  const { claimant, forwardedIn } = setUpClaim()
  claimant.plane.register({ ref: REF, facts: { ...FACTS, status: 'down' } })
  expect(forwardedIn(1_000)).toEqual([])
})

test('sends no renewal to a former home that is lost', () => {
  const { claimant, former, forwardedIn } = setUpClaim()
  former.process.stall()
  expect(forwardedIn(1_000)).toEqual(['n2'])
  claimant.plane.renew(REF)
  expect(forwardedIn(6_000)).toEqual(['n2'])
  claimant.plane.renew(REF)
  expect(forwardedIn(1_000)).toEqual([])
})

test('sends no renewal of a persistent instance', () => {
  const { forwardedIn } = setUpClaim('no route', { persistence: { revision: 1, checker: 'none' } })
  expect(forwardedIn(1_000)).toEqual([])
})

test('sends the maximum of hops, so that the former home does not send a renewal back', () => {
  const { forwardedIn, sent } = setUpClaim('no route')
  forwardedIn(1_000)
  const hops = sent.flatMap(({ message }) => (message.kind === 'forward' ? [message.hops] : []))
  expect(hops).toEqual([HOPS_MAX])
})

test('sends the renewals of a limited number of instances', () => {
  const { claimant, former, forwardedIn, run } = setUpClaim('no route')
  const refs = Array.from({ length: TAKEOVERS_MAX }, (_, at) => ({ ...REF, id: `i${at}` }))
  for (const ref of refs) former.plane.register({ ref, facts: FACTS })
  run(300)
  for (const ref of refs) claimant.plane.renew(ref)
  // The first claim has one of the places.
  expect(forwardedIn(300)).toHaveLength(TAKEOVERS_MAX - 1)
})
