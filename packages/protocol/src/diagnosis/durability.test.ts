import { expect, test } from 'vitest'
import { CLEAN, HOUR_MS, TrialCluster } from './testing/trial-cluster.ts'

test.for([
  ['aaa', ['n1, n2 and n3 run on one machine, whose failure takes every copy']],
  ['aab', ['n1 and n2 run on one machine, whose failure stops all writes']],
  ['aabc', ['n1 and n2 run on one machine, whose failure stops all writes']],
  ['aabbc', []],
  ['a', []],
  ['ab', []],
] as const)('notes the voters on the machines %s that cost the majority', ([machines, texts]) => {
  const trial = new TrialCluster(Array.from(machines, (_, at) => `n${at + 1}`))
  for (const [at, report] of trial.reports.entries()) report.kernel = machines.charAt(at)
  const { risks, notes } = trial.conclude()
  expect(risks).toEqual([])
  expect(notes).toHaveLength(texts.length)
  for (const [at, text] of texts.entries()) expect(notes[at]).toContain(text)
})

test('a node without a vote may share a machine', () => {
  const trial = new TrialCluster(['n1', 'n2', 'n3', 'n4'])
  for (const { catalog } of trial.reports) catalog.voters = ['n1', 'n2', 'n3']
  trial.at('n4').kernel = 'n1'
  expect(trial.conclude()).toEqual(CLEAN)
})

test('notes a missing schedule only if no node can have one', () => {
  const trial = new TrialCluster()
  for (const id of ['n1', 'n2']) delete trial.at(id).backups
  expect(trial.conclude()).toEqual(CLEAN)
  delete trial.at('n3').backups
  expect(trial.conclude()).toEqual({
    risks: [],
    notes: [expect.stringContaining('No node has a schedule')],
  })
  expect(trial.omit('n3').conclude()).toEqual(CLEAN)
})

test.for([
  [{ newestAgeMs: 12 * HOUR_MS + 120_000 }, {}, undefined],
  [{ newestAgeMs: 13 * HOUR_MS }, {}, 'n2 has no backup of the last 13 h;'],
  [{}, { upMs: 120_000 }, 'n2 has no backup;'],
  [{}, { upMs: 119_999 }, undefined],
  [{}, { risks: [{ check: 'backups', message: 'It failed.' }] }, undefined],
] as const)('the backups %j of a node with %j give the note %s', ([backups, facts, text]) => {
  const trial = new TrialCluster()
  Object.assign(trial.at('n2'), facts, { backups: { everyMs: 6 * HOUR_MS, ...backups } })
  expect(trial.conclude().notes).toEqual(text === undefined ? [] : [expect.stringContaining(text)])
})
