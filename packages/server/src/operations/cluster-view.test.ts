import type { ZoneView } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { threeMembers } from '../testing/routes/three-members.ts'
import { healthOf } from './cluster-view.ts'

test('the health of a cluster names the members and zones that the node does not reach', () => {
  const zones = [
    { zone: 'east', reachable: true },
    { zone: 'west', reachable: false },
  ] as ZoneView[]
  expect(healthOf({ ...threeMembers(), zones: () => zones })).toEqual({
    members: 3,
    alive: 2,
    isIsolated: false,
    lost: ['n3'],
    unreachableZones: ['west'],
  })
})
