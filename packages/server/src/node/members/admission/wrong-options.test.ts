import { expect, test } from 'vitest'
import type { NodeReport } from '../reports.ts'
import type { OwnCluster } from './other-catalogs.ts'
import { startProblemOf } from './wrong-options.ts'
import { member, report } from '../testing/reports.ts'

const OWN = { token: 'own', foundedAtMs: 2_000 }
const OTHER = { token: 'other', foundedAtMs: 1_000 }
const ALL = ['n1', 'n2', 'n3']
const LIST = ALL.map((node) => `${node}:1`)

type Answering = NodeReport & { readonly zone?: string }

const ours = (node: string, more: Partial<Answering> = {}): Answering => ({
  ...report(node, { identity: OWN, members: ALL, hasLeader: true, member: member('running') }),
  ...more,
})
const theirs = (node: string, more: Partial<Answering> = {}) =>
  ours(node, { identity: OTHER, ...more })

interface Start {
  readonly own?: Partial<OwnCluster>
  readonly join?: string[]
  readonly peers?: string[]
}

/** The start of `n1`, which remembers `n2:1` and `n3:1`. Other addresses than those given are silent. */
function problemWith(nodes: Answering[], { own, join = LIST, peers = [] }: Start = {}) {
  const remembered = LIST.slice(1)
  const answers = [...join, ...peers, ...remembered].map((address) => {
    const found = nodes.filter((node) => node.address === address)
    const round = {
      reports: found.filter(({ zone }) => zone === undefined),
      ofOtherZones: found.flatMap(({ zone, ...rest }) => (zone ? [{ ...rest, zone }] : [])),
      silent: new Map(found.length === 0 ? [[address, 'silent']] : []),
    }
    return [address, round] as const
  })
  return startProblemOf({
    own: { id: 'n1', identity: OWN, members: ALL, data: { recoveredAtMs: 0 }, ...own },
    config: { zone: 'east', join, peers },
    folder: '/data',
    remembered,
    answers: new Map(answers),
  })
}

const west = { zone: 'west' }
const alone = (node: string) => theirs(node, { members: [node] })
const RECOVERED = { own: { members: ['n1'], data: { recoveredAtMs: 5 } } }
const recoveredAt = (at: number) => ({ member: member('running', { recoveredAt: at }) })

test.each<[string, Answering[], Start]>([
  ['start it with --zone west', [ours('n2', west), ours('n3', west)], {}],
  ['use --peers instead', [ours('n2'), theirs('m1', west)], { join: [...LIST, 'm1:1'] }],
  ['"n2" at n2:1, which --join names', [theirs('n2'), theirs('n3')], {}],
  ['Correct --data or --join', [theirs('n2')], { join: ['n2:1'] }],
  ['"m1" at m1:1, which --peers names', [ours('n2'), theirs('m1')], { peers: ['m1:1'] }],
  ['"m1" at m1:1', [ours('n2'), alone('m1')], { join: [...LIST, 'm1:1'] }],
  ['"n2" at b:1', [ours('n2'), theirs('n2', { address: 'b:1' })], { join: ['b:1', ...LIST] }],
  ['recovered without n2, n3,', [ours('n2'), ours('n3')], RECOVERED],
  ['move the folder "/data/member"', [ours('n2', recoveredAt(4)), ours('n3')], RECOVERED],
])('refuses a start: %s', (text, nodes, start) => {
  expect(problemWith(nodes, start)).toContain(text)
})

test.each<[string, Answering[], Start]>([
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
])('allows a start if %s', (_what, nodes, start) => {
  expect(problemWith(nodes, start)).toBeUndefined()
})
