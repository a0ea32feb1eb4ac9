import { expect, test } from 'vitest'
import { CLEAN, TrialCluster } from './testing/trial-cluster.ts'

function differing(forMs: number, ofThird: { count?: number; unchangedForMs?: number } = {}) {
  const trial = new TrialCluster()
  for (const id of ['n1', 'n2']) {
    trial.peer(id, 'n3').differsForMs = forMs
    trial.peer('n3', id).differsForMs = forMs
  }
  Object.assign(trial.at('n3').instances, ofThird)
  return trial
}

test('a node at its lower limit is one finding, although its option and its instances differ too', () => {
  const trial = differing(300_000, { count: 17 }).set('n3', 'limits.instancesMax', '17')
  trial.at('n3').instances.max = 17
  expect(trial.conclude().risks).toEqual([
    'instances: n3 has reached limits.instancesMax (17), so clients there get only 17 of 40 instances; raise that option, to the same value on all nodes.',
  ])
})

test('nodes that are all full refuse new instances', () => {
  const trial = new TrialCluster()
  for (const { instances } of trial.reports) instances.max = 41
  expect(trial.conclude()).toEqual(CLEAN)
  for (const { instances } of trial.reports) instances.max = 40
  expect(trial.conclude().risks).toEqual([
    expect.stringMatching(/n1, n2 and n3 have reached .* new instances are refused/),
  ])
})

test.for([
  ['a short difference', differing(59_999, { count: 17 }), false],
  ['a lasting difference of quiet nodes', differing(60_000, { unchangedForMs: 60_000 }), true],
  ['a deployment', differing(600_000, { count: 36, unchangedForMs: 59_999 }), false],
  [
    'a busy node that lacks more than a tenth',
    differing(60_000, { count: 35, unchangedForMs: 0 }),
    true,
  ],
] as const)('%s is a risk: %s', ([, trial, isRisk]) => {
  expect(trial.conclude().risks).toHaveLength(isRisk ? 1 : 0)
})

test('a small registry may differ by two instances while it changes', () => {
  const trial = differing(60_000, { count: 2, unchangedForMs: 0 })
  for (const id of ['n1', 'n2']) trial.at(id).instances.count = 4
  expect(trial.conclude()).toEqual(CLEAN)
})

test('names the number of instances at each examined node', () => {
  expect(differing(180_000, { count: 17 }).omit('n2').conclude().risks).toEqual([
    expect.stringContaining(
      'n1, n2 and n3 have had different instances for 3 min (n1 has 40, n3 has 17), so',
    ),
  ])
})

test('a closed HTTP port explains different instances, and a closed raft port does not', () => {
  expect(differing(60_000).block('n1,n2>n3', 'http').conclude().risks).toHaveLength(1)
  expect(differing(60_000).miss('n3', 'n1').conclude().risks).toHaveLength(1)
  expect(differing(60_000).block('n1>n3', 'raft').conclude().risks).toHaveLength(2)
})

test.for([
  [[7, 7, undefined], []],
  [
    [undefined, 7, 8],
    [expect.stringMatching(/^catalog: n3 uses another catalog in etcd than n2,/)],
  ],
] as const)('nodes with the revision bases %j in an external etcd', ([bases, risks]) => {
  const trial = new TrialCluster().withoutMembers()
  for (const [at, revisionBase] of bases.entries())
    Object.assign(trial.at(`n${at + 1}`).catalog, { revisionBase })
  expect(trial.conclude().risks).toEqual(risks)
})

test('a node with a stale catalog may only have missed a restore', () => {
  const trial = new TrialCluster().withoutMembers()
  trial.at('n1').catalog.revisionBase = 8
  Object.assign(trial.at('n2').catalog, { revisionBase: 7, problem: 'The catalog is stale.' })
  expect(trial.conclude().risks).toEqual(['catalog n2: The catalog is stale.'])
})
