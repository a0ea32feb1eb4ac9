/**
 * The facts of an admission, for tests.
 *
 * @module
 */

import type { AdmissionFacts, OwnCluster } from '../admission/facts.ts'
import type { NodeReport } from '../reports.ts'
import { member, report } from './reports.ts'

const OWN = { token: 'own', foundedAtMs: 2_000 }
const OTHER = { token: 'other', foundedAtMs: 1_000 }
const ALL = ['n1', 'n2', 'n3']
export const LIST: string[] = ALL.map((node) => `${node}:1`)

/** A working node of the cluster of `n1`. */
export function ours(node: string, more: Partial<NodeReport> = {}): NodeReport {
  return report(node, {
    identity: OWN,
    members: ALL,
    hasLeader: true,
    member: member('running'),
    ...more,
  })
}

/** A working node of an older cluster. */
export function theirs(node: string, more: Partial<NodeReport> = {}): NodeReport {
  return ours(node, { identity: OTHER, ...more })
}

export interface Situation extends Partial<Omit<AdmissionFacts, 'own'>> {
  readonly own?: Partial<OwnCluster>
  readonly join?: string[]
  readonly peers?: string[]
}

/** The facts of `n1`, which remembers `n2:1` and `n3:1`. Addresses without a node are silent. */
export function factsWith(nodes: readonly NodeReport[], situation: Situation = {}): AdmissionFacts {
  const { own, join = LIST, peers = [], ...more } = situation
  return {
    own: { id: 'n1', identity: OWN, members: ALL, data: { recoveredAtMs: 0 }, ...own },
    member: member('starting', { memberId: 'a1', clusterId: 'c1', url: 'http://own:1' }),
    startedAtMs: 5_000,
    hasMajority: false,
    config: { zone: 'east', join, peers },
    folder: '/data',
    remembered: LIST.slice(1),
    nodes,
    silent: [...join, ...peers].filter((at) => !nodes.some(({ address }) => address === at)),
    ...more,
  }
}
