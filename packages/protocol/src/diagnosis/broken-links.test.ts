import { expect, test } from 'vitest'
import { CLEAN, TrialCluster } from './testing/trial-cluster.ts'

const cluster = (...ids: string[]) => new TrialCluster(ids.length > 0 ? ids : undefined)
const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5']
const OPEN = (port: string, option: string) =>
  `Open ${port} between these nodes. If it is open, check that the address in ${option} is right.`
const INSTANCES = 'Nodes need this connection to send each other their instances.'

test('says nothing about the instances of nodes that still hear each other', () => {
  expect(cluster().block('n1>n3', 'http').conclude().risks).toEqual([
    `peers: n1 cannot reach n3:7070 (timed out), although n3 is running. ${OPEN('port 7070', '--advertise')}`,
  ])
})

test('names the closed port of a node that sees all others as lost', () => {
  const found = cluster().block('n1,n2>n3', 'http').miss('n3', 'n1', 'n2').conclude()
  expect(found.risks).toEqual([
    `peers: n1 and n2 cannot reach n3:7070 (timed out), although n3 is running. ${OPEN('port 7070', '--advertise')} ${INSTANCES}`,
  ])
})

test('the node behind the closed port suspects its own address, and calls no node lost', () => {
  const found = cluster().miss('n3', 'n1', 'n2').omit('n1', 'n2').conclude()
  expect(found.risks).toEqual([
    'peers: n3 receives no heartbeats from n1 or n2, although n1 and n2 are running. Check that n1 and n2 can reach n3:7070, and read the logs of these nodes.',
  ])
})

test('a closed raft port between two followers makes the leader indispensable', () => {
  expect(cluster().block('n2>n3', 'raft').block('n3>n2', 'raft').conclude().risks).toEqual([
    `etcd: n2 cannot reach n3:7071, and n3 cannot reach n2:7071 (timed out), although n2 and n3 are running. ${OPEN('port 7071', '--raft')} Until then, losing the leader n1 would stop all writes.`,
  ])
})

test.for([
  ['one direction still carries the messages', cluster().block('n2>n3', 'raft'), /right\.$/],
  [
    'five voters have other ways',
    cluster(...FIVE)
      .block('n2>n3', 'raft')
      .block('n3>n2', 'raft'),
    /right\.$/,
  ],
  ['two voters are fragile anyway', cluster('n1', 'n2').block('n1>n2', 'raft'), /right\.$/],
  [
    'a member is cut off',
    cluster().block('n1,n2>n3', 'raft').block('n3>n1,n2', 'raft').unjoin('n3'),
    /losing the leader n1 or n2 would stop all writes\. n3 has no working member of the catalog, so only n1 and n2 have a current copy\.$/,
  ],
  [
    'all raft ports are closed',
    cluster().block('n1,n2>n3', 'raft').block('n1,n3>n2', 'raft').block('n2,n3>n1', 'raft'),
    /no member reaches a majority\.$/,
  ],
] as const)('says what a closed raft port costs if %s', ([, trial, end]) => {
  expect(trial.conclude().risks).toEqual([expect.stringMatching(end)])
})

test('a raft port that is closed on the first day explains the members that cannot join', () => {
  const trial = cluster().block('n2,n3>n1', 'raft', { outcome: 'refused' })
  for (const { catalog } of trial.reports) catalog.voters = ['n1']
  for (const id of ['n2', 'n3']) {
    trial.unjoin(id).block(`n1>${id}`, 'raft', { outcome: 'refused' }).at(id).catalog.member =
      'empty'
  }
  expect(trial.conclude().risks).toEqual([
    `etcd: n2 and n3 cannot reach n1:7071 (connection refused), although n1 is running. ${OPEN('port 7071', '--raft')} n2 and n3 have no working member of the catalog, so only n1 has a current copy.`,
  ])
})

test('a node that is cut off on both ports is one finding, without its advice to recover', () => {
  const [risk = '', ...others] = cluster().isolate('n3').conclude().risks
  expect(others).toEqual([])
  expect(risk).toMatch(
    /^peers\+etcd\+catalog: n1 and n2 cannot reach n3:7070 or n3:7071, and n3 cannot reach n1:7070, n1:7071, n2:7070 or n2:7071 .*Open ports 7070 and 7071 .* --advertise and --raft .*accepts no writes at n3\./,
  )
  expect(risk).not.toMatch(/recover|remove/)
})

test.for([
  ['unresolved', undefined, /\(the name does not resolve\).*Correct DNS/],
  ['no_route', undefined, /\(no route\).*Open port 7070/],
  ['no_answer', undefined, /does not answer\).*no other program or proxy has port 7070.*MTU/],
  [
    'rejected',
    'another node has its address',
    /\(another node has its address\).*Check that the address in --advertise/,
  ],
] as const)('the outcome %s has advice of its own', ([outcome, reason, text]) => {
  const trial = cluster().block('n1>n3', 'http', { outcome, ...(reason && { reason }) })
  expect(trial.conclude().risks).toEqual([expect.stringMatching(text)])
})

test('names the node of an address that is not its name', () => {
  const trial = cluster().block('n1,n2>n3', 'http')
  Object.assign(trial.peer('n1', 'n3').http ?? {}, { address: '10.0.0.3:7070' })
  Object.assign(trial.peer('n2', 'n3').http ?? {}, { address: 'n3.example.org:7070' })
  expect(trial.conclude().risks.join()).toContain(
    'n1 cannot reach n3 at 10.0.0.3:7070, and n2 cannot reach n3.example.org:7070',
  )
})

test('a failure is a note for ten seconds, unless heartbeats are missing too', () => {
  const after = (forMs: number) => cluster().block('n1>n3', 'http', { forMs })
  const pending = {
    risks: [],
    notes: [expect.stringMatching(/n3:7070.*once it has lasted for 10 s\.$/)],
  }
  expect(after(9_999).conclude()).toEqual(pending)
  expect(after(10_000).conclude().risks).toHaveLength(1)
  expect(after(0).miss('n3', 'n1').conclude().risks).toHaveLength(1)
  expect(after(0).miss('n1', 'n3').conclude().risks).toHaveLength(1)
  const restarted = after(60_000)
  restarted.at('n3').upMs = 2_000
  expect(restarted.conclude()).toEqual(pending)
})

test('a raft port without a running member is closed only if it drops connections', () => {
  const starting = (outcome: 'refused' | 'no_answer' | 'timed_out') => {
    const trial = cluster().block('n1,n2>n3', 'raft', { outcome })
    trial.at('n3').catalog.member = 'starting'
    return trial.conclude()
  }
  expect([starting('refused'), starting('no_answer')]).toEqual([CLEAN, CLEAN])
  expect(starting('timed_out').risks).toEqual([expect.stringContaining('Open port 7071')])
})

test('without the report of a node, its raft port counts only if it votes', () => {
  const trial = cluster().block('n1>n3', 'raft', { outcome: 'refused' }).omit('n2', 'n3')
  expect(trial.conclude().risks).toEqual([expect.stringContaining('that the etcd behind it runs')])
  trial.at('n1').catalog.voters = ['n1', 'n2']
  expect(trial.conclude()).toEqual(CLEAN)
})

test('changes that wait are one finding for each receiver, unless a port explains them', () => {
  const late = (lagMs: number) => {
    const trial = cluster()
    for (const by of ['n1', 'n2']) trial.peer(by, 'n3').lagMs = lagMs
    return trial
  }
  expect(late(5_000).conclude()).toEqual(CLEAN)
  expect(late(12_000).conclude().risks).toEqual([
    'peers: Changes have been waiting for 12 s to be sent from n1 and n2 to n3; check the network to n3, and its load.',
  ])
  expect(late(12_000).block('n1,n2>n3', 'http').conclude().risks).toHaveLength(1)
  expect(late(12_000).block('n1>n2', 'http').conclude().risks).toHaveLength(2)
  expect(late(12_000).miss('n3', 'n1', 'n2').conclude().risks).toHaveLength(1)
  const restarted = late(600_000)
  restarted.at('n3').upMs = 5_000
  expect(restarted.conclude().risks).toEqual([])
})

test('missing heartbeats are a note while a node has only just started', () => {
  const after = (upMs: number, id: string) => {
    const trial = cluster().miss('n2', 'n1')
    trial.at(id).upMs = upMs
    return trial
  }
  for (const id of ['n1', 'n2']) {
    expect(after(29_999, id).conclude()).toMatchObject({ risks: [], notes: { length: 1 } })
    expect(after(9_999, id).block('n2>n1', 'http').conclude().risks).toEqual([])
    expect(after(30_000, id).conclude().risks).toHaveLength(1)
  }
})

test('a raft port that is open without an answer points to the etcd behind it', () => {
  expect(cluster().block('n1,n2>n3', 'raft', { outcome: 'no_answer' }).conclude().risks).toEqual([
    expect.stringMatching(/The etcd of n3 may hang.* restart n3, and stop no other node/),
  ])
})

test('an address that leads to another node points to the names', () => {
  const trial = cluster().block('n1>n3', 'http', { outcome: 'rejected' })
  expect(trial.conclude().risks).toEqual([expect.stringContaining('DNS or /etc/hosts')])
})

test('the reason of a node that is not ready explains its missing heartbeats', () => {
  const trial = cluster().miss('n1', 'n3').miss('n2', 'n3')
  trial.at('n3').unready = [{ part: 'cluster', reason: 'it was removed', forMs: 30_000 }]
  expect(trial.conclude().risks).toEqual([expect.stringContaining('it was removed')])
})

test('a node that answers nobody while its etcd does may hang', () => {
  const trial = cluster().block('n1,n2>n3', 'http', { outcome: 'no_answer' }).omit('n3')
  expect(trial.conclude().risks).toEqual([expect.stringContaining('The process of n3 may hang')])
})

test('does not blame the network for the heartbeats of a node whose member was removed', () => {
  const trial = new TrialCluster().miss('n1', 'n3').miss('n2', 'n3')
  trial.at('n3').catalog.member = 'removed'
  expect(trial.conclude().risks).toEqual([])
})
