import { expect, test } from 'vitest'
import { CLEAN, TrialCluster } from './testing/trial-cluster.ts'

test('a voter without a working member is a risk at once', () => {
  expect(new TrialCluster().unjoin('n3', 0).conclude().risks).toEqual([
    'etcd: n3 has no working member of the catalog, so only n1 and n2 have a current copy. n3 reports: It has not joined.',
  ])
})

test('new members that have not joined are a note for 30 seconds, and then a risk', () => {
  const after = (forMs: number) => {
    const trial = new TrialCluster().unjoin('n2', forMs).unjoin('n3', 0)
    for (const { catalog } of trial.reports) catalog.voters = ['n1']
    return trial.conclude()
  }
  const text =
    'n2 and n3 have no working member of the catalog, so only n1 has a current copy. n2 and n3 report: It has not joined.'
  expect(after(29_999)).toEqual({ risks: [], notes: [expect.stringContaining(text)] })
  expect(after(30_000)).toEqual({ risks: [`etcd: ${text}`], notes: [] })
})

test('counts no copies while a node is not examined', () => {
  expect(new TrialCluster().unjoin('n2').omit('n3').conclude().risks).toEqual([
    'etcd: n2 has no working member of the catalog. n2 reports: It has not joined.',
  ])
})

test('does not repeat what a node says about its own member', () => {
  const [failed, removed, named] = [1, 2, 3].map(() => new TrialCluster().unjoin('n2')) as [
    TrialCluster,
    TrialCluster,
    TrialCluster,
  ]
  failed.at('n2').catalog.member = 'failed'
  removed.at('n2').catalog.member = 'removed'
  named.at('n2').risks = [{ check: 'etcd', message: 'It has not joined.' }]
  expect([failed.conclude(), removed.conclude()]).toEqual([CLEAN, CLEAN])
  expect(named.conclude().risks).toEqual(['etcd n2: It has not joined.'])
})

test('passes on the problem of a catalog for which no cause is known, once for all nodes', () => {
  const trial = new TrialCluster()
  for (const { catalog } of trial.reports) catalog.problem = 'The catalog is stale: Why.'
  expect(trial.conclude().risks).toEqual(['catalog n1 n2 n3: The catalog is stale: Why.'])
})

test('a closed port does not hide the problem of a node that it does not concern', () => {
  const trial = new TrialCluster().block('n2>n3', 'raft')
  trial.at('n1').catalog.problem = 'The disk is full.'
  expect(trial.conclude().risks).toEqual([
    'catalog n1: The disk is full.',
    expect.stringMatching(/^etcd: .*right\.$/),
  ])
})

test('a node that stays unready is a risk', () => {
  const after = (forMs: number) => {
    const trial = new TrialCluster()
    trial.at('n2').unready = [{ part: 'cluster', reason: 'it was removed', forMs }]
    return trial.conclude().risks
  }
  expect(after(29_999)).toEqual([])
  expect(after(30_000)).toEqual([
    'peers: n2 is not ready, so it refuses clients (it was removed); read its log.',
  ])
})

test('a voter that runs without --raft is a risk at once, unlike a node without a vote', () => {
  const trial = new TrialCluster().block('n1,n2>n3', 'raft', { outcome: 'refused', forMs: 0 })
  delete trial.at('n3').catalog.member
  expect(trial.conclude().risks).toEqual([
    'etcd: n3 has a vote in the catalog, but runs without --raft, so its member counts as failed. Restart n3 with its former --raft before you stop any other node.',
  ])
  for (const { catalog } of trial.reports) catalog.voters = ['n1', 'n2']
  expect(trial.conclude()).toEqual(CLEAN)
})

test('names the voters that run with an empty folder, if the majority depends on them', () => {
  const withEmpty = (...ids: string[]) => {
    const trial = new TrialCluster()
    for (const id of ids) trial.at(id).catalog.member = 'empty'
    return trial
  }
  expect(withEmpty('n3').conclude()).toEqual(CLEAN)
  const trial = withEmpty('n2', 'n3').unjoin('n1')
  for (const { catalog } of trial.reports) catalog.problem = 'Check the ports.'
  expect(trial.conclude().risks).toEqual([
    expect.stringMatching(
      /^etcd.*: n2 and n3 have a vote .* Keep the data of n1\. .* against n1\. The catalog accepts no writes at n1, n2 and n3\.$/,
    ),
  ])
})
