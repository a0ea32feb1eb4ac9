/**
 * A fake cluster of three from the view of node `n1`, for tests of routes: `n2` is alive with queued
 * records, `n3` is lost.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { ClusterView } from '../../operations/cluster-view.ts'
import type { MemberStatus } from '../../instances/index.ts'

export interface ThreeMembers extends ClusterView {
  /** The ids of the remaining members. */
  readonly ids: () => readonly string[]
  /** Set it to test routes that need a catalog that all nodes share. */
  hidesOthers: boolean
}

const ALIVE: MemberStatus = {
  id: 'n1',
  address: '127.0.0.1:7070',
  scheme: 'http',
  zone: 'z1',
  incarnation: 3_481_600_000_000_000,
  self: true,
  state: 'alive',
  replacedBy: undefined,
  lastHeardMs: 0,
  outbox: 0,
  lag: 0,
  digestEqual: true,
  clockOffsetMs: 0,
}

const MEMBERS: readonly MemberStatus[] = [
  ALIVE,
  {
    ...ALIVE,
    id: 'n2',
    address: '10.0.0.2:7070',
    self: false,
    lastHeardMs: 740,
    outbox: 12,
    lag: 310,
    digestEqual: false,
    clockOffsetMs: -25,
  },
  {
    ...ALIVE,
    id: 'n3',
    address: '[fd00::3]:7070',
    self: false,
    state: 'lost',
    incarnation: 0,
    lastHeardMs: undefined,
    digestEqual: undefined,
    clockOffsetMs: undefined,
  },
]

export function threeMembers(): ThreeMembers {
  const left = new Map(MEMBERS.map((member) => [member.id, member]))
  return {
    hidesOthers: false,
    get hasOthers() {
      return !this.hidesOthers && left.size > 1
    },
    status: () => ({
      ready: true,
      members: left.size,
      alive: [...left.values()].filter(({ state }) => state === 'alive').length,
      replaced: 0,
      minority: false,
      protected: false,
      records: 7,
      root: '00ff00ff12345678',
    }),
    members: () => [...left.values()],
    removeMember(id) {
      const member = left.get(id)
      if (!member) throw new RegistryError('member_not_found', `There is no member "${id}".`)
      left.delete(id)
      return member.state === 'alive' ? 'left' : 'dead'
    },
    zones: () => [],
    removeZone(zone) {
      if (zone !== 'west')
        throw new RegistryError('member_not_found', `There is no other zone "${zone}".`)
    },
    ids: () => [...left.keys()],
  }
}
