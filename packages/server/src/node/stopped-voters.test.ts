import { expect, test } from 'vitest'
import type { ClusterView } from '../operations/cluster-view.ts'
import type { MemberStatus } from '../instances/index.ts'
import { createMetrics } from '../telemetry/index.ts'
import { setUpApp } from '../testing/index.ts'
import { threeMembers } from '../testing/routes/three-members.ts'
import { gaugeCluster } from './gauges.ts'
import { withStoppedVoters } from './stopped-voters.ts'

/** The view of n1, whose instance plane counts only n1. It knows n2 as `n2`, and has forgotten n3. */
function setUp(voters: readonly string[], n2: Partial<MemberStatus> = { state: 'removed' }) {
  const three = threeMembers()
  const plane: ClusterView = {
    ...three,
    status: () => ({ ...three.status(), members: 1, alive: 1 }),
    members: () =>
      three
        .members()
        .slice(0, 2)
        .map((member) => (member.self ? member : { ...member, ...n2 })),
  }
  return withStoppedVoters(plane, { node: 'n1', zone: 'z1', voters: () => voters })
}

const stoppedIn = (view: ClusterView) =>
  view.members().flatMap(({ id, isStopped }) => (isStopped ? id : []))

test('stopped voters count as members, but do not isolate the node', async () => {
  const metrics = createMetrics({ ofProcess: false })
  gaugeCluster(metrics, setUp(['n3', 'n1', 'n2']))
  expect((await metrics.text()).split('\n')).toEqual(
    expect.arrayContaining([
      'rollcall_members 3',
      'rollcall_members_alive 1',
      'rollcall_minority 0',
    ]),
  )
})

test('a stopped node without a vote does not count', () => {
  const view = setUp(['n1', ''])
  expect([stoppedIn(view), view.status().members]).toEqual([[], 1])
})

test('a crashed voter is lost, and counts as stopped when another node has its address', () => {
  expect(stoppedIn(setUp(['n1', 'n2'], { state: 'lost' }))).toEqual([])
  expect(stoppedIn(setUp(['n1', 'n2'], { state: 'lost', replacedBy: 'n4' }))).toEqual(['n2'])
})

test('a node that starts does not show itself as stopped', () => {
  const plane = { ...threeMembers(), members: () => [] }
  const view = withStoppedVoters(plane, { node: 'n1', zone: 'z1', voters: () => ['n1', 'n2'] })
  expect(view.members().map(({ id }) => id)).toEqual(['n2'])
})

test('the routes mark stopped voters, and keep the states that older clients know', async () => {
  await using t = await setUpApp()
  const view = setUp(['n1', 'n2', 'n3'])
  Object.assign(t.cluster, { status: () => view.status(), members: () => view.members() })
  expect((await t.api('GET /cluster')).body).toMatchObject({
    instances: { members: 3, alive: 1, stopped: 2, minority: false },
  })
  const { members } = (await t.api('GET /cluster/members')).body
  const planes = { instances: { state: 'removed' } }
  expect(members).toMatchObject([
    { id: 'n1' },
    { id: 'n2', stopped: true, http: 'http://10.0.0.2:7070', planes },
    { id: 'n3', stopped: true, http: '', planes },
  ])
  expect(members).not.toHaveProperty('0.stopped')
})

test('only a voter that has announced its stop is known to have left', () => {
  expect(setUp(['n1', 'n2', 'n3']).members()).toMatchObject([
    { id: 'n1', hasLeft: false },
    { id: 'n2', isStopped: true, hasLeft: true },
    { id: 'n3', isStopped: true, hasLeft: false },
  ])
})
