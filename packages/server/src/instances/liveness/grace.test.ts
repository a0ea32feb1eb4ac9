import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { ROAMING_RENEWALS } from '../constants.ts'
import { receiveRenewal } from '../replication/receive.ts'

/** Renewals every 30 s with a ttl of 90 s: `d` directly, `f` through another node, `-` none. */
function roamingAfter(renewals: string): boolean {
  const it = setUpPlane()
  it.register()
  const entry = it.entry()
  if (!entry) throw new Error('the instance is unknown')
  for (const renewal of renewals) {
    it.run(30_000)
    if (renewal === 'd') it.renew()
    if (renewal === 'f') receiveRenewal(it.plane.core, entry, it.plane.core.time.lastMs)
  }
  return entry.roaming > 0
}

test.each([
  { what: 'always uses the home', renewals: 'dddd', isRoaming: false },
  { what: 'alternates between nodes', renewals: 'dfdf', isRoaming: true },
  { what: 'has sent a renewal to an unreachable node', renewals: 'd-d', isRoaming: true },
  {
    what: 'failed over long ago',
    renewals: 'dd'.padEnd(ROAMING_RENEWALS + 3, 'f'),
    isRoaming: false,
  },
])('a client that $what counts as using several nodes: $isRoaming', ({ renewals, isRoaming }) => {
  expect(roamingAfter(renewals)).toBe(isRoaming)
})
