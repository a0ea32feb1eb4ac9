import { expect, test } from 'vitest'
import { TrialCluster } from './testing/trial-cluster.ts'

const cluster = (...ids: string[]) => new TrialCluster(ids.length > 0 ? ids : undefined)
const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5']

test('a node that nobody reaches may be removed if the others have the majority and the data', () => {
  expect(cluster().kill('n3').conclude().risks).toEqual([
    'peers+etcd: n1 and n2 receive no heartbeats from n3, and n1 and n2 cannot reach n3:7070 or n3:7071 (connection refused). Check that n3 is running, and that the names and ports between the nodes work. Only if n3 is gone for good, run "rollcall members remove n3".',
  ])
  expect(cluster().stop('n3').conclude().risks).toEqual([
    'peers+etcd: n3 has announced its stop, but still has a vote in the catalog; start n3 again. If it runs already, check that it listens on the address of its name, which may be an IPv6 address. Only if n3 is gone for good, run "rollcall members remove n3".',
  ])
})

test.for([
  [
    'two of five voters',
    cluster(...FIVE)
      .kill('n4')
      .kill('n5'),
    /^peers\+etcd: .*remove n4" and "rollcall members remove n5"/,
  ],
  [
    'one of two nodes without members',
    cluster('n1', 'n2').withoutMembers().kill('n2'),
    /^peers: .*remove n2/,
  ],
] as const)('may remove %s', ([, trial, text]) => {
  expect(trial.conclude().risks).toEqual([expect.stringMatching(text)])
})

test.for([
  [
    'a running node was not examined',
    cluster(...FIVE)
      .kill('n5')
      .omit('n4'),
  ],
  ['the others have no majority', cluster().kill('n2').kill('n3').loseCatalog('n1')],
  ['the others are exactly half', cluster('n1', 'n2', 'n3', 'n4').kill('n3').kill('n4')],
  ['another member lacks the data', cluster().kill('n3').unjoin('n2')],
  ['the others do not reach each other', cluster().kill('n3').block('n1>n2', 'raft')],
  ['the process hangs', cluster().kill('n3', 'no_answer')],
  ['the only examined node is cut off', cluster().isolate('n3').omit('n1', 'n2')],
  ['a minority without members reports', cluster().withoutMembers().kill('n2').kill('n3')],
  ['the stopped node is one of two voters', cluster('n1', 'n2').stop('n2')],
] as const)('advises no removal if %s', ([, trial]) => {
  const { risks } = trial.conclude()
  expect(risks).not.toEqual([])
  expect(risks.join()).not.toMatch(/remove|recover"/)
})

test('a node whose port is open to the command is behind a firewall', () => {
  const { risks } = cluster()
    .kill('n3', 'timed_out')
    .conclude({ listening: ['n3'] })
  expect(risks).toEqual([
    expect.stringMatching(/But the port of n3 is open to this command, .* nodes\.$/),
  ])
})

test('a port that is open without an answer points to the process', () => {
  expect(cluster().kill('n3', 'no_answer').conclude().risks.join()).toContain(
    'The process of n3 may hang',
  )
})

test('a minority says that it may be the side that is cut off', () => {
  expect(cluster().isolate('n3').omit('n1', 'n2').conclude().risks).toEqual([
    expect.stringMatching(
      /^peers\+etcd\+catalog: n3 receives no .*It may also be n3 that is cut off\..*accepts no writes at n3\.$/,
    ),
  ])
  expect(cluster('n1', 'n2').kill('n2').conclude().risks.join()).toContain('may also be n1')
})

test('a node that any node hears or reaches is never called silent', () => {
  const heard = cluster().kill('n3')
  heard.peer('n2', 'n3').state = 'heard'
  const reached = cluster().kill('n3').block('n2>n3', 'raft', { outcome: 'reached' })
  for (const trial of [heard, reached]) {
    expect(trial.conclude().risks).toEqual([expect.stringContaining('although n3 is running')])
  }
})

test('a node without a known address has no attempts to describe', () => {
  const trial = cluster().kill('n3')
  for (const by of ['n1', 'n2'])
    Object.assign(trial.peer(by, 'n3'), { url: '', http: undefined, raft: undefined })
  expect(trial.conclude().risks.join()).toContain('no heartbeats from n3. Check')
})
