import { expect, test } from 'vitest'
import type { NodeReport } from '../reports.ts'
import { factsWith, LIST, ours, theirs, type Situation } from '../testing/admission-facts.ts'
import { member } from '../testing/reports.ts'
import { decideAdmission, needsCheck } from './decide-admission.ts'

const atStart = (nodes: NodeReport[], situation: Situation) =>
  decideAdmission('start', factsWith(nodes, situation))
const original = (more: Partial<NodeReport> = {}) =>
  ours('n1', { address: 'old:1', member: member('running', { memberId: 'a1' }), ...more })
const SINGLE = { own: { members: ['n1'] }, remembered: [], join: ['n1:1', 'm1:1'] }
const younger = { identity: { token: 'young', foundedAtMs: 3_000 } }
const DETACH = '"rollcall members detach --data /data"'
const west = { zone: 'west' }
const inCluster = (clusterId: string) => ({
  member: member('running', { memberId: 'a1', clusterId }),
})
const namesake = (more: Partial<NodeReport> = {}) =>
  theirs('n1', {
    ...west,
    address: 'west:1',
    ...inCluster('c2'),
    ...more,
  })
const BY_CHANCE = 'If it is not a copy, the ids are equal by chance'
const ofOldRelease = { member: member('running', { memberId: 'a1' }) }
const alone = (node: string) => theirs(node, { members: [node] })
const RECOVERED = { own: { members: ['n1'], data: { recoveredAtMs: 5 } } }
const recoveredAt = (at: number) => ({ member: member('running', { recoveredAt: at }) })

test.each<[string, NodeReport[], Situation]>([
  ['start it with --zone west', [ours('n2', west), ours('n3', west)], {}],
  ['use --peers instead', [ours('n2'), theirs('m1', west)], { join: [...LIST, 'm1:1'] }],
  ['"n2" at n2:1, which --join names', [theirs('n2'), theirs('n3')], {}],
  ['Correct --data or --join', [theirs('n2')], { join: ['n2:1'] }],
  ['"m1" at m1:1, which --peers names', [ours('n2'), theirs('m1')], { peers: ['m1:1'] }],
  ['"m1" at m1:1', [ours('n2'), alone('m1')], { join: [...LIST, 'm1:1'] }],
  ['"n2" at b:1', [ours('n2'), theirs('n2', { address: 'b:1' })], { join: ['b:1', ...LIST] }],
  ['recovered without n2, n3 at 1970-01-01T00:00:00.005Z', [ours('n2'), ours('n3')], RECOVERED],
  ['move the folder "/data/member"', [ours('n2', recoveredAt(4)), ours('n3')], RECOVERED],
  ['running node "n1" at old:1', [ours('n2'), original()], {}],
  [DETACH, [original()], { own: { id: 'renamed' } }],
  ['is a copy of', [original(west), ours('n2', west), ours('n3', west)], {}],
  ['is a copy of', [original(), ours('n2'), ours('n3')], RECOVERED],
  ['is a copy of', [namesake(inCluster('c1'))], {}],
  ['is a copy of', [namesake({ ...ofOldRelease, identity: undefined })], {}],
  ['is a copy of', [namesake({ ...ofOldRelease, zone: 'east' })], {}],
  ['is a copy of', [namesake(ofOldRelease), original()], {}],
  [BY_CHANCE, [namesake(ofOldRelease)], {}],
  [BY_CHANCE, [namesake()], ofOldRelease],
  ['which --peers names', [namesake({ zone: 'east', node: 'm1' })], { peers: ['west:1'] }],
  [`for staging, run ${DETACH}`, [ours('n1')], {}],
  ['use an empty folder', [ours('n1')], { own: { data: undefined }, member: undefined }],
  ['which --join names', [alone('m1')], SINGLE],
  ['which --join names', [{ ...alone('m1'), ...younger }], SINGLE],
  [
    'which --peers names',
    [{ ...alone('m1'), ...younger }],
    { ...SINGLE, join: [], peers: ['m1:1'] },
  ],
  ['--zone west', [ours('n2', west), ours('n3', west), theirs('m1')], {}],
  ['which --peers names', [ours('n2'), alone('m1')], { peers: ['m1:1'] }],
])('refuses a start: %s', (text, nodes, start) => {
  expect(atStart(nodes, start)).toEqual({ kind: 'refuse', reason: expect.stringContaining(text) })
})

test.each<[string, NodeReport[], Situation]>([
  ['no other node runs', [], {}],
  ['all is well', [ours('n2'), ours('n3')], {}],
  ['one other node has a wrong zone', [ours('n2', west)], {}],
  ['one other node has a wrong zone and a wrong folder', [theirs('n2', west)], {}],
  [
    'that node answers at two addresses',
    [ours('n2', west), ours('n2', { ...west, address: 'name:1' })],
    { join: ['name:1'] },
  ],
  [
    'two of four nodes have a wrong zone',
    [ours('n2', west), ours('n3', west), ours('n4')],
    { join: [...LIST, 'n4:1'] },
  ],
  ['it links a zone', [theirs('m1', west), theirs('m2', west)], { peers: ['m1:1', 'm2:1'] }],
  ['one other node has a wrong folder', [theirs('n2')], {}],
  ['its own cluster answers too', [theirs('n2'), ours('n3')], { join: ['n2:1', 'n3:1'] }],
  ['the other catalog has no leader', [theirs('m1', { hasLeader: false })], { join: ['m1:1'] }],
  ['an emptied member has founded a cluster', [alone('n2')], { join: ['n2:1'] }],
  ['that member has moved', [{ ...alone('n2'), address: 'b:1' }], { join: ['b:1'] }],
  ['it is that member', [theirs('n2'), theirs('n3')], { own: { members: ['n1'] } }],
  ['two single nodes meet', [alone('m1')], { own: { members: ['n1'] }, peers: ['m1:1'] }],
  ['one old member runs after a recovery', [ours('n2')], RECOVERED],
  ['the old members have no leader', [ours('n2'), ours('n3', { hasLeader: false })], RECOVERED],
  ['old members are joining', [ours('n2'), ours('n3', { member: member('empty') })], RECOVERED],
  ['they have joined', [ours('n2', recoveredAt(5)), ours('n3', recoveredAt(5))], RECOVERED],
  [
    'the recovered cluster works',
    [ours('n2'), ours('n3'), ours('n4', recoveredAt(5))],
    { own: { ...RECOVERED.own, members: ['n1', 'n4'] }, join: ['n4:1'] },
  ],
  ['all nodes have moved', [ours('n2', { address: 'b:1' })], { join: ['a:1', 'b:1'] }],
  ['it is the first node that moves', [ours('n2'), ours('n3')], { join: ['a:1', 'b:1'] }],
  ['neither node has a member', [ours('n4', { member: undefined })], { member: undefined }],
  ['a linked zone uses its id', [theirs('n1', west)], { join: [], peers: ['n1:1'] }],
  ['a linked zone uses its member id', [ours('n2'), namesake()], { peers: ['west:1'] }],
  ['a node of a linked zone has no member', [namesake({ member: undefined })], {}],
  ['it links a zone, and has no member', [namesake()], { member: undefined }],
  ['an unlisted cluster uses its id', [theirs('n1', { address: 'n2:1' })], { join: [] }],
  ['two single nodes have met before', [alone('m1')], { ...SINGLE, remembered: ['m1:1'] }],
  ['it does not know its members', [alone('m1')], { ...SINGLE, own: { members: [] } }],
  ['another node has no member', [ours('n4', { member: undefined })], {}],
  ['it has no member', [ours('n2'), ours('n3')], { own: { members: ['n4'], data: undefined } }],
])('allows a start if %s', (_what, nodes, start) => {
  expect(atStart(nodes, start)).toBeUndefined()
})

test.each([
  [undefined, /cannot tell whether.*loses those changes/],
  [{ written: 0, deleted: 0, hasMore: false }, /has no changes.*again; that loses nothing/],
  [{ written: 0, deleted: 2, hasMore: false }, /written: 0, deleted: 2.*loses those changes/],
  [{ written: 2, deleted: 2, hasMore: false }, /written: 2, deleted: 2.*loses those changes/],
  [{ written: 9, deleted: 0, hasMore: true }, /written: more than 9\).*loses those changes/],
])(
  'after a recovery, says what each remedy loses if the old members have %j',
  (missedChanges, text) => {
    const { reason } = atStart([ours('n2'), ours('n3')], { ...RECOVERED, missedChanges }) ?? {}
    expect(reason).toMatch(text)
    expect(reason).toMatch(
      /To keep the recovered.*To keep the old.*loses all writes to the recovered/,
    )
  },
)

const later = { startedAtMs: 9_000 }
const itself = { member: factsWith([]).member }

test.each<[string, string | undefined, NodeReport, Situation]>([
  ['a node of its cluster', undefined, ours('n2'), {}],
  ['itself', undefined, original(itself), {}],
  ['its original with the same raft address', 'refuse', original({ ...itself, node: 'x' }), {}],
  ['its original, which alone has a majority', 'refuse', original(later), {}],
  ['its original, which has started first', 'refuse', original(), { hasMajority: true }],
  ['a copy that has started later', 'avoid', original(later), { hasMajority: true }],
  ['a copy without a majority', 'avoid', original({ hasLeader: false }), { hasMajority: true }],
  ['another site with its member id', undefined, namesake({ node: 'x' }), {}],
  ['an unrelated cluster', 'avoid', alone('m1'), SINGLE],
  ['a cluster that it does not list', undefined, alone('m2'), SINGLE],
  ['a new node', undefined, ours('m1', { identity: undefined, members: [] }), SINGLE],
  ['a cluster that has a member for it', undefined, theirs('m1'), SINGLE],
  ['its emptied member', undefined, alone('m1'), { ...SINGLE, own: { members: ['m1'] } }],
  ['a cluster that it has met', undefined, alone('m1'), { ...SINGLE, remembered: ['m1:1'] }],
])('a running node that reaches %s: %s', (...row) => {
  const [, kind, node, situation] = row
  expect(decideAdmission('contact', factsWith([node], situation))?.kind).toBe(kind)
})

test.each<[string, Situation, boolean]>([
  ['n2:1', {}, false],
  ['n2:1', { join: [] }, true],
  ['n2:1', { join: [], peers: ['n2:1'] }, false],
  ['m1:1', { join: ['m1:1'] }, false],
  ['m1:1', SINGLE, true],
  ['m1:1', { ...SINGLE, remembered: ['m1:1'] }, false],
])('the seed %s of a node with %j needs a check: %s', (seed, situation, isNeeded) => {
  expect(needsCheck(seed, factsWith([], situation))).toBe(isNeeded)
})
