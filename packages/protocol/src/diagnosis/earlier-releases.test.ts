import { expect, test } from 'vitest'
import { earlierReleaseCauses } from './earlier-releases.ts'

const LOST = 'This node has received no heartbeat from n1 for 9 s'
const REMOVE = `${LOST}; start n1 again, or remove it with "rollcall members remove n1".`
const REPLACE = 'etcd has lost 2 of 3 members (n1, n2); start each again, or replace it.'

test.for([
  [
    REMOVE,
    ['n1'],
    `${LOST}. But n1 is running, so check the ports between the nodes, and remove nothing.`,
  ],
  [
    REMOVE,
    ['n2'],
    `${LOST}. This node may also be cut off, so check the machines and the ports before you remove or replace anything.`,
  ],
  [
    REPLACE,
    ['n1', 'n2'],
    'etcd has lost 2 of 3 members (n1, n2). But n1 and n2 are running, so check the ports between the nodes, and remove nothing.',
  ],
  ['The disk is full; free some space.', ['n1'], 'The disk is full; free some space.'],
] as const)('replaces harmful advice in "%s" while %j run', ([message, running, shown]) => {
  const diagnosis = {
    node: 'n3',
    nowMs: 0,
    checks: [],
    risks: [{ check: 'peers' as const, message }],
  }
  expect(earlierReleaseCauses(diagnosis, running)).toEqual([
    { check: 'peers', nodes: ['n3'], message: shown },
  ])
})
