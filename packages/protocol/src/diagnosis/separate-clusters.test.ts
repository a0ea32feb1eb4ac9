import { expect, test } from 'vitest'
import { CLEAN, TrialCluster } from './testing/trial-cluster.ts'

function withStranger(change: (stranger: TrialCluster) => void = () => {}) {
  const [own, stranger] = [new TrialCluster(), new TrialCluster(['x'])]
  change(stranger)
  return own.conclude({ observations: [...stranger.reports, ...own.reports.toReversed()] })
}

test('names a server of another cluster', () => {
  expect(withStranger().risks).toEqual([
    expect.stringContaining(
      '2 clusters that do not know each other: x (x:7070); n1 (n1:7070), n2 (n2:7070) and n3 (n3:7070).',
    ),
  ])
})

test('the nodes of another site are no strangers, and may have other options', () => {
  const found = withStranger((stranger) => {
    Object.assign(stranger.set('x', 'env', '"west"').at('x'), { zone: 'west', seeds: ['n1:7070'] })
  })
  expect(found).toEqual(CLEAN)
})

test('a node that is about to join is no stranger', () => {
  expect(withStranger((stranger) => stranger.at('x').seeds.push('n2:7070'))).toEqual(CLEAN)
})

test('nodes without a shared catalog belong together as peers', () => {
  expect(new TrialCluster().withoutMembers().conclude()).toEqual(CLEAN)
})

test('members of one catalog belong together, even if they have not met', () => {
  const trial = new TrialCluster()
  for (const report of trial.reports) report.peers = []
  expect(trial.conclude()).toEqual(CLEAN)
})

test('two clusters with the same ids stay apart', () => {
  const [prod, staging] = [new TrialCluster(), new TrialCluster()]
  for (const report of staging.reports) {
    report.catalog.token = 'staging'
    for (const one of [report, ...report.peers]) one.url = one.url.replace(':7070', '.staging:7070')
  }
  expect(prod.conclude({ observations: [...prod.reports, ...staging.reports] }).risks).toEqual([
    expect.stringContaining('2 clusters'),
  ])
})
