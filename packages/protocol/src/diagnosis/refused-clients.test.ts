import { expect, test } from 'vitest'
import type { RefusedClient } from '../cluster/observations.ts'
import { CLEAN, TrialCluster } from './testing/trial-cluster.ts'

const AGENT = { address: '10.0.0.7', hasToken: true, reason: 'Not valid.', count: 1, forMs: 60_000 }

/** Takes the refusals of each node. */
function concludeFrom(...ofNodes: Partial<RefusedClient>[][]) {
  const trial = new TrialCluster()
  for (const [at, report] of trial.reports.entries())
    report.refusedClients = (ofNodes[at] ?? []).map((client) => ({ ...AGENT, ...client }))
  return trial.conclude()
}

test('a program whose token all nodes refuse is one finding', () => {
  expect(concludeFrom([{}], [{ forMs: 0 }], [{ forMs: 0 }])).toEqual({
    risks: [
      'refusals: n1, n2 and n3 refused 3 requests from 10.0.0.7, whose token is wrong, revoked or expired; give the agent or program there a valid token. This finding ends five minutes after the last such request. The last answer was: Not valid.',
    ],
    notes: [],
  })
})

test.for([[{ count: 2 }], [{ count: 50, forMs: 59_999 }]])(
  'a wrong token with %j is a note',
  (clients) => {
    expect(concludeFrom(clients)).toEqual({
      risks: [],
      notes: [expect.stringContaining('from 10.0.0.7, whose')],
    })
  },
)

test('requests without a token are never a risk', () => {
  expect(concludeFrom([{ hasToken: false, count: 2 }])).toEqual(CLEAN)
  expect(concludeFrom([{ hasToken: false, count: 1_000 }])).toEqual({
    risks: [],
    notes: [expect.stringContaining('which sends no token')],
  })
})

test('names the five busiest addresses, and counts the others', () => {
  const fleet = (size: number) =>
    Array.from({ length: size }, (_, at) => ({ address: `a${at}`, count: 3 + at }))
  expect(concludeFrom(fleet(6)).risks.at(-1)).toContain('from a0,')
  const { risks } = concludeFrom(fleet(7))
  expect(risks).toHaveLength(6)
  expect(risks[0]).toContain('from a6,')
  expect(risks[5]).toContain('at least 2 more addresses')
})
