import { expect, test } from 'vitest'
import { TrialCluster } from './testing/trial-cluster.ts'

/** Takes the clock of each node in seconds. */
function risksOf(clocks: Readonly<Record<string, number>>): string[] {
  const trial = new TrialCluster(Object.keys(clocks))
  for (const { node, peers } of trial.reports) {
    for (const peer of peers)
      peer.clockOffsetMs = 1_000 * ((clocks[peer.id] ?? 0) - (clocks[node] ?? 0))
  }
  return trial.conclude().risks.map((risk) => risk.replace(/;.*/, ''))
}

test.for([
  [{ n1: 0, n2: 60, n3: 30 }, []],
  [{ n1: 0, n2: 0, n3: 61 }, ['clocks: The clock of n3 is 61 s ahead of the clock of n1 and n2']],
  [{ n1: -600, n2: 0, n3: 1 }, ['clocks: The clock of n1 is 10 min behind the clock of n2 and n3']],
  [{ n1: 0, n2: -50, n3: 50 }, ['clocks: The clock of n2 is 100 s behind the clock of n1 and n3']],
  [{ n1: 0, n2: 7_200 }, ['clocks: The clock of n2 is 2 h ahead of the clock of n1']],
] as const)('names the clock that differs from most among %j', ([clocks, risks]) => {
  expect(risksOf(clocks)).toEqual(risks)
})

test('uses the node that knows most clocks', () => {
  const trial = new TrialCluster()
  delete trial.peer('n1', 'n3').clockOffsetMs
  trial.peer('n2', 'n3').clockOffsetMs = 90_000
  expect(trial.conclude().risks).toEqual([expect.stringContaining('n3 is 90 s ahead')])
})
