import fc from 'fast-check'
import { expect, test } from 'vitest'
import { judgeFounding, mayFound, type FoundingFacts } from './founding.ts'
import type { NodeReport } from '../reports.ts'
import { member, report } from '../testing/reports.ts'

const LIST = ['a:1', 'b:1', 'c:1']
const IDENTITY = { token: 't', foundedAtMs: 1 }

const empty = (node: string, more: Parameters<typeof member>[1] = {}) =>
  report(node, { member: member('empty', { founding: 'possible', hasOwnCatalog: false, ...more }) })

/** The facts of a node for which every listed address without a report is silent. */
function factsOf(id: string, reports: readonly NodeReport[], more: Partial<FoundingFacts> = {}) {
  const { join = LIST, peers = [], record } = more
  const answered = new Set([`${id}:1`, ...reports.map(({ address }) => address)])
  const asked = [...join, ...peers, ...(record?.nodes ?? [])]
  const silent = new Map(
    asked.filter((at) => !answered.has(at)).map((at) => [at, `${at} is down.`]),
  )
  const round = { reports, own: [`${id}:1`], silent, rejecting: new Map(), ofOtherZones: [] }
  const defaults = { hasOwnCatalog: false, record, file: 'cluster.json', waitedMs: 60_000 }
  return { id, join, peers, round, ...defaults, ...more }
}

const judge = (...args: Parameters<typeof factsOf>) => judgeFounding(factsOf(...args))
const waits = (text: string) => ({ kind: 'wait', reason: expect.stringContaining(text) })
const FOUND = { kind: 'found' }
const WAIT = { kind: 'wait' }

test.each([{ join: LIST }, { join: [], peers: LIST }])(
  'the lowest id founds when all listed nodes have answered (%j)',
  (line) => {
    expect(judge('a', [empty('b'), empty('c')], { ...line, waitedMs: 0 })).toEqual(FOUND)
    expect(judge('b', [empty('a'), empty('c')], line)).toEqual(WAIT)
    expect(judge('a', [empty('b')], line)).toEqual(waits('c:1 is down.'))
  },
)

test('advises no recovery of a catalog that has a leader', () => {
  const holder = report('b', { identity: IDENTITY, member: member('running'), hasLeader: true })
  expect(judge('a', [holder])).toEqual(waits('has not connected yet'))
})

test.each([
  [[], 'empty', 'elected a leader'],
  [['b'], 'empty', 'elected a leader'],
  [['a', 'b', 'c'], 'running', 'elected a leader'],
  [['a', 'b', 'c'], 'empty', 'members recover'],
  [['a', 'b', 'c'], 'failed', 'members recover'],
  [['a', 'b'], 'running', 'members recover'],
] as const)(
  'advises a recovery only if the majority of %j is missing (c is %s)',
  (members, state, advice) => {
    const holder = report('b', { identity: IDENTITY, member: member('running'), members })
    expect(judge('a', [holder, report('c', { member: member(state) })])).toEqual(waits(advice))
  },
)

test('names the ports before any step that could hide the catalog of a silent node', () => {
  const holder = report('b', { identity: IDENTITY, member: member('running'), members: ['b', 'c'] })
  expect(judge('a', [holder])).toEqual(waits('ports open. Only if you have confirmed'))
  expect(judge('a', [empty('b')])).toEqual(waits('open their HTTP ports to this node. A node that'))
})

test('a node without --raft, or one that cannot found, has no vote', () => {
  expect(judge('c', [report('a'), empty('b', { founding: 'never' })])).toEqual(FOUND)
})

test('a --join list that does not name the node never founds', () => {
  expect(judge('a', [empty('b')], { join: ['b:1'] })).toEqual(waits('including this one'))
})

test('a node without a list waits five seconds for nodes that remember it', () => {
  expect(judge('a', [], { join: [], waitedMs: 4_999 })).toEqual(WAIT)
  expect(judge('a', [], { join: [], waitedMs: 5_000 })).toEqual(FOUND)
})

test('a node with its own catalog goes first, and does not wait for its peers', () => {
  const reports = [empty('a'), empty('b')]
  expect(judge('c', reports, { hasOwnCatalog: true })).toEqual(FOUND)
  expect(judge('a', [empty('b'), empty('c', { hasOwnCatalog: true })])).toEqual(WAIT)
  expect(judge('c', [], { join: [], peers: LIST, hasOwnCatalog: true })).toEqual(FOUND)
})

test.each([
  ['a member with data', report('c', { member: member('failed') })],
  ['a node of release 0.2.0', report('c', { identity: IDENTITY })],
])('%s prevents a new catalog', (_, holder) => {
  expect(judge('a', [empty('b'), holder])).toEqual(waits('"c" has a catalog'))
})

test('a member that any node remembers has to report that it is empty', () => {
  const fourth = report('d', { identity: IDENTITY, members: ['a', 'b'] })
  expect(judge('a', [fourth], { join: [] })).toEqual(waits('may still exist on b.'))
  expect(judge('a', [fourth, empty('b')], { join: [] })).toEqual(FOUND)
  const members = ['a', 'b'].map((name) => ({ ID: name, name, peerURLs: [], isLearner: false }))
  const record = { ...IDENTITY, nodes: ['b:1'] }
  expect(judge('a', [], { join: [], record: { ...record, members } })).toEqual(waits('on b.'))
  expect(judge('a', [], { join: [], record })).toEqual(waits('on b:1.'))
})

test('in any order of answers, and whichever node finds itself in its list, at most one founds', () => {
  const ids = ['a', 'b', 'c']
  const step = fc.record({ at: fc.nat(2), findsItself: fc.boolean() })
  let founded = 0
  fc.assert(
    fc.property(fc.array(step, { minLength: 40, maxLength: 200 }), (steps) => {
      // Each step reads one report, or judges a complete round, as `Entry` does.
      const nodes = ids.map((id) => ({
        id,
        own: empty(id, { founding: 'undecided' }),
        read: [] as NodeReport[],
      }))
      for (const { at, findsItself } of steps) {
        const node = nodes[at]
        if (node?.own.member?.state !== 'empty') continue
        const next = nodes.filter((other) => other !== node)[node.read.length]
        if (next) {
          node.read.push(next.own)
          continue
        }
        const all = factsOf(node.id, node.read.splice(0))
        const facts = findsItself ? all : { ...all, round: { ...all.round, own: [] } }
        const isAllowed = judgeFounding(facts).kind === 'found'
        const founding = isAllowed ? 'claimed' : mayFound(facts) ? 'possible' : 'never'
        const founds = isAllowed && node.own.member.founding === 'claimed'
        node.own = founds
          ? report(node.id, { member: member('starting') })
          : empty(node.id, { founding })
      }
      const founders = nodes.filter(({ own }) => own.member?.state !== 'empty').length
      founded += founders
      expect(founders).toBeLessThanOrEqual(1)
    }),
    { numRuns: 1_000 },
  )
  expect(founded).toBeGreaterThan(0)
})
