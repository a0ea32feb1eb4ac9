import { expect, test } from 'vitest'
import { setUpPlane } from '../testing/instances/plane-harness.ts'
import { hasEarlierRelease, needsEtcdExpiry } from './releases.ts'

test.each([
  ['0.1.0', true, true],
  ['0.3.0', true, true],
  ['0.4.0', false, true],
  ['0.6.0', false, true],
  ['0.7.0', false, false],
  ['0.10.0', false, false],
  ['10.1.0', false, false],
])('a zone with a node of %s', (version, isEarlier, leavesExpiryToEtcd) => {
  const { plane } = setUpPlane()
  plane.registerSelf({ addresses: ['http://n1:7070'], version })

  expect(hasEarlierRelease(plane)).toBe(isEarlier)
  expect(needsEtcdExpiry(plane)).toBe(leavesExpiryToEtcd)
})
