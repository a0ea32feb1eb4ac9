import { expect, test } from 'vitest'
import { TrialCluster } from './testing/trial-cluster.ts'

test('the options of one node that differ are one finding', () => {
  expect(
    new TrialCluster()
      .set('n3', 'env', '"prod"')
      .set('n3', 'dns', 'not set')
      .set('n3', 'dnsTtl', '5')
      .conclude(),
  ).toEqual({
    risks: [
      'options: The nodes have different options, so what a client gets depends on the node: env is "prod" on n3, but "default" on n1 and n2; dns is not set on n3, but set on n1 and n2; dnsTtl is 5 on n3, but 0 on n1 and n2. Give all nodes the same values, and restart one node at a time.',
    ],
    notes: [],
  })
})

test('two nodes with different mistakes are two findings', () => {
  const trial = new TrialCluster().set('n3', 'env', '"prod"').set('n1', 'dns', 'not set')
  expect(trial.conclude().risks).toHaveLength(2)
})

test('an option on which nodes only should agree stays a note', () => {
  expect(new TrialCluster().set('n2', 'dnsTtl', '5').conclude()).toEqual({
    risks: [],
    notes: [
      expect.stringContaining('dnsTtl is 5 on n2, but 0 on n1 and n3. Unless you intend that'),
    ],
  })
})

test('a rolling restart that changes an option raises no alarm', () => {
  const trial = new TrialCluster().set('n1', 'dns', 'not set').set('n2', 'dns', 'not set')
  trial.at('n2').upMs = 59_999
  expect(trial.conclude()).toEqual({
    risks: [],
    notes: [expect.stringContaining('dns is set on n3')],
  })
  trial.at('n2').upMs = 60_000
  expect(trial.conclude().risks).toHaveLength(1)
})

test('an option that only a newer release has is no difference', () => {
  const trial = new TrialCluster()
  trial.at('n1').options.push({ key: 'new', value: '1', agreement: 'must' })
  expect(trial.conclude().risks).toEqual([])
})
