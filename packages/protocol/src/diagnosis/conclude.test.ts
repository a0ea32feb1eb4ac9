import fc from 'fast-check'
import { expect, test } from 'vitest'
import { conclude } from './conclude.ts'
import { CLEAN, TrialCluster } from './testing/trial-cluster.ts'

test('a healthy cluster is clean, and each process counts once', () => {
  const { reports } = new TrialCluster()
  expect(conclude({ observations: [...reports, ...reports] })).toEqual({
    ...CLEAN,
    checks: ['disk', 'peers', 'disk', 'peers', 'disk', 'peers'],
    running: ['n1', 'n2', 'n3'],
  })
})

test('joins equal sentences, and sorts the findings by their check', () => {
  const trial = new TrialCluster()
  trial.at('n1').risks = [{ check: 'versions', message: 'They differ.' }]
  trial.at('n3').risks = [
    { check: 'versions', message: 'They differ.' },
    { check: 'disk', message: 'It is full.' },
  ]
  for (const report of trial.reports) report.notes = ['A note.']
  expect(trial.conclude()).toEqual({
    risks: ['disk n3: It is full.', 'versions n1 n3: They differ.'],
    notes: ['A note.'],
  })
})

test('names the nodes that were not examined', () => {
  const unexamined = [{ node: 'n3', reason: 'It is older.' }]
  expect(new TrialCluster().omit('n3').conclude({ unexamined }).notes).toEqual([
    'n3 was not examined: It is older.',
  ])
})

test('a node that has sent only sentences is running', () => {
  const sentences = [{ node: 'n3', nowMs: 0, checks: [], risks: [], notes: ['A note.'] }]
  expect(new TrialCluster().kill('n3').conclude({ sentences })).toEqual({
    risks: [expect.stringMatching(/although n3 is running(?!.*remove)/)],
    notes: ['A note.'],
  })
})

const IDS = ['n1', 'n2', 'n3', 'n4', 'n5']
const PATHS = IDS.flatMap((from) => IDS.flatMap((to) => (from === to ? [] : [[from, to] as const])))

test('whatever is closed and whoever reports, advice never removes a node that has answered anybody', () => {
  const faults = fc.record({
    http: fc.subarray(PATHS),
    raft: fc.subarray(PATHS),
    killed: fc.subarray(IDS, { maxLength: 3 }),
    omitted: fc.subarray(IDS, { maxLength: 2 }),
  })
  fc.assert(
    fc.property(faults, ({ http, raft, killed, omitted }) => {
      const trial = new TrialCluster(IDS)
      for (const [from, to] of http) trial.block(`${from}>${to}`, 'http').miss(to, from)
      for (const [from, to] of raft) trial.block(`${from}>${to}`, 'raft')
      for (const id of killed) trial.kill(id)
      trial.omit(...omitted.filter((id) => !killed.includes(id)))
      const { risks, running } = conclude({ observations: trial.reports })
      const removed = Array.from(
        JSON.stringify(risks).matchAll(/members remove (\w+)/g),
        ([, id = '']) => id,
      )
      expect(removed.filter((id) => running.includes(id))).toEqual([])
      if (removed.length > 0) expect(trial.reports.length).toBeGreaterThanOrEqual(3)
      if (killed.length > 0 && trial.reports.length > 0) expect(risks).not.toEqual([])
    }),
  )
})
