import { expect, test } from 'vitest'
import type { NodeReport } from '../reports.ts'
import { decideAdmission } from './decide-admission.ts'
import type { OwnCluster } from './facts.ts'
import { factsWith } from '../testing/admission-facts.ts'
import { member, report } from '../testing/reports.ts'

const OLD = { token: 'b', foundedAtMs: 1_000 }
const YOUNG = { token: 'c', foundedAtMs: 2_000 }
const ALL = ['n1', 'n2', 'n3']
const data = { recoveredAtMs: 0 }

const running = (node: string, more: Partial<NodeReport>) =>
  report(node, { member: member('running'), hasLeader: true, ...more })
const verdictOf = (own: OwnCluster, reports: NodeReport[]) =>
  decideAdmission('running', factsWith(reports, { own }))
const kindOf = (own: OwnCluster, ...reports: NodeReport[]) => verdictOf(own, reports)?.kind

test.each([
  ['a', 999, 'separate'],
  ['c', 999, 'separate'],
  ['a', 1_000, 'separate'],
  ['c', 1_000, undefined],
  ['a', 1_001, undefined],
])(
  'of two separate clusters, the younger one refuses writes (%s, %i)',
  (token, foundedAtMs, kind) => {
    const other = running('m1', { identity: { token, foundedAtMs }, members: ['m1'] })
    expect(kindOf({ id: 'n1', identity: OLD, members: ['n1'], data }, other)).toBe(kind)
  },
)

test.each([YOUNG, { token: 'c', foundedAtMs: 1 }])(
  'an emptied first node yields to its old cluster, whatever its clock says (%j)',
  (identity) => {
    const own = { id: 'n1', identity, members: ['n1'], data }
    const old = running('n2', { identity: OLD, members: ALL })
    expect(kindOf(own, old)).toBe('follow')
    expect(kindOf(own, { ...old, hasLeader: false })).toBe('displaced')
    const emptied = running('n1', { identity, members: ['n1'] })
    expect(kindOf({ id: 'n2', identity: OLD, members: ALL, data }, emptied)).toBeUndefined()
  },
)

test('a node never leaves other members behind', () => {
  const own = { id: 'n1', identity: YOUNG, members: ['n1', 'm1'], data }
  expect(verdictOf(own, [running('n2', { identity: OLD, members: ALL })])).toMatchObject({
    kind: 'displaced',
    reason: expect.stringContaining('--join n2:1'),
  })
})

const majorityOf = (identity: typeof OLD, members: string[]) =>
  members.slice(1).map((node) => running(node, { identity, members }))

test.each([
  [
    'a member with the folder of an older cluster',
    [running('n3', { identity: OLD, members: ALL })],
  ],
  ['a further node with such a folder', [running('n4', { identity: OLD, members: ['n1', 'n4'] })]],
  ['an older single node', [running('m1', { identity: OLD, members: ['m1'] })]],
  ['an older majority', majorityOf(OLD, ['m1', 'm2', 'm3'])],
  ['an older majority that lists its third member', majorityOf(OLD, ['n3', 'm2', 'm3'])],
])('a majority keeps accepting writes when it meets %s', (_what, others) => {
  const own = { id: 'n1', identity: YOUNG, members: ALL, data }
  const second = running('n2', { identity: YOUNG, members: ALL })
  expect(kindOf(own, second, ...others)).toBeUndefined()
  // Half of the members are no majority.
  expect(kindOf({ ...own, members: [...ALL, 'n5'] }, second, ...others)).toBeDefined()
})

test('a majority yields to the majority of a cluster to which one of its members belongs', () => {
  const members = ['n1', 'm1']
  const own = { id: 'n1', identity: YOUNG, members, data }
  const second = running('m1', { identity: YOUNG, members })
  expect(kindOf(own, second, ...majorityOf(OLD, ALL))).toBe('displaced')
  expect(kindOf(own, second, ...majorityOf(OLD, ALL).slice(1))).toBeUndefined()
})

test('a node without a member follows when all members of its cluster have left it', () => {
  const own = { id: 'n4', identity: OLD, members: ['n1', 'n2'], data: undefined }
  const first = running('n1', { identity: YOUNG, members: ['n1'] })
  expect(kindOf(own, first)).toBeUndefined()
  expect(kindOf(own, first, report('n2', { member: member('empty') }))).toBe('follow')
  expect(kindOf(own, first, running('n2', { identity: OLD }))).toBeUndefined()
  expect(kindOf(own, first, report('n2'))).toBeUndefined()
  expect(kindOf(own, first, running('m1', { identity: YOUNG }))).toBeUndefined()
  expect(kindOf({ ...own, members: [] }, first)).toBeUndefined()
})

test('only a later recovery without the member supersedes it', () => {
  const own = { id: 'n2', identity: OLD, members: ALL, data: { recoveredAtMs: 5 } }
  const recovered = (recoveredAt: number, members: string[]) =>
    running('n1', { identity: OLD, members, member: member('running', { recoveredAt }) })
  expect(kindOf(own, recovered(6, ['n1']), report('n4'))).toBe('superseded')
  expect(kindOf(own)).toBeUndefined()
  expect(kindOf(own, recovered(6, ['n1', 'n2']))).toBeUndefined()
  // An operator has removed it since the last recovery.
  expect(kindOf(own, recovered(5, ['n1']))).toBeUndefined()
  // The recovered node does not know its members yet.
  expect(kindOf(own, recovered(6, []))).toBeUndefined()
})

test('the recovery of another cluster supersedes no member', () => {
  const own = { id: 'n2', identity: OLD, members: ALL, data }
  const recovered = { members: ['m1'], member: member('running', { recoveredAt: 6 }) }
  expect(kindOf(own, running('m1', { ...recovered, identity: YOUNG }))).toBeUndefined()
  expect(kindOf(own, running('m1', recovered), report('m2'))).toBeUndefined()
})

test('a node does not yield to an older cluster of which it meets no data', () => {
  const own = { id: 'n1', identity: YOUNG, members: ['n1'], data }
  const older = { identity: OLD, members: ['m1'] }
  expect(kindOf(own, report('m1', { ...older, member: member('empty') }))).toBeUndefined()
  expect(verdictOf(own, [running('m1', older)])).toMatchObject({
    kind: 'separate',
    reason: expect.stringContaining('have founded separate clusters'),
  })
})
