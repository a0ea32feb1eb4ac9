import { expect, test } from 'vitest'
import { TrialCluster } from './testing/trial-cluster.ts'

test('shows only what the majority says about a node with another secret', () => {
  const trial = new TrialCluster().miss('n1', 'n2', 'n3').miss('n2', 'n1').miss('n3', 'n1')
  for (const path of ['n1>n2,n3', 'n2,n3>n1']) trial.block(path, 'http', { outcome: 'rejected' })
  trial.at('n1').mistakes = ['n2', 'n3'].map((id) => ({ id, message: `${id} differs.` }))
  for (const id of ['n2', 'n3']) trial.at(id).mistakes = [{ id: 'n1', message: 'n1 differs.' }]
  expect(trial.conclude().risks).toEqual(['peers n2 n3: n1 differs.'])
  expect(trial.omit('n2', 'n3').conclude().risks).toEqual([
    'peers n1: n2 differs.',
    'peers n1: n3 differs.',
  ])
})

test('a node that hides its id may be any node whose address is unknown', () => {
  const trial = new TrialCluster().kill('n3').omit('n2')
  trial.at('n1').mistakes = [{ message: 'A node differs.' }]
  expect(trial.conclude().risks).toHaveLength(2)
  trial.peer('n1', 'n3').url = ''
  expect(trial.conclude().risks).toEqual(['peers n1: A node differs.'])
})

test('on the first day, another secret hides the ids, and explains the missing catalog', () => {
  const trial = new TrialCluster()
  for (const report of trial.reports) {
    Object.assign(report, { peers: [], seeds: ['n1:7070', 'n2:7070', 'n3:7070'] })
    report.catalog = { engine: 'etcd', voters: [], member: 'empty', problem: 'It waits.' }
    report.mistakes = [{ message: 'n2:7070 differs.' }]
  }
  trial.at('n2').mistakes = [{ message: 'n1:7070 differs.' }, { message: 'n3:7070 differs.' }]
  expect(trial.conclude().risks).toEqual([
    'peers+catalog n1 n3: n2:7070 differs. The catalog accepts no writes at n1, n2 and n3.',
  ])
})

test('another secret explains why that node has no catalog', () => {
  const trial = new TrialCluster().isolate('n1')
  trial.at('n1').mistakes = ['n2', 'n3'].map((id) => ({ id, message: `${id} differs.` }))
  for (const id of ['n2', 'n3']) trial.at(id).mistakes = [{ id: 'n1', message: 'n1 differs.' }]
  expect(trial.conclude().risks).toEqual([
    expect.stringMatching(
      /^peers\+catalog\+etcd n2 n3: n1 differs\. .*no writes at n1\.(?!.*recover)/,
    ),
  ])
})
