import { silentLog } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../../testing/index.ts'
import {
  keyOfId,
  liveRecord,
  neighboursOf,
  testNodes,
  type TestNode,
} from '../../../testing/instances/replication-harness.ts'
import { LOST_MS } from '../../constants.ts'
import { ClusterStatusView } from './cluster-status.ts'
import { Members } from './members.ts'
import { receive } from '../receive.ts'
import { Replacements } from './replacements.ts'

/** Two steady nodes, and a third machine that starts with a new name after each crash. */
function setUp() {
  const it = testNodes()
  const a = it.start('a', ['b'])
  const b = it.start('b', ['a'])
  let last: TestNode | undefined
  const restart = (name: string) => {
    last?.process.kill()
    it.run(6_000)
    last = it.start(name, ['a', 'b'], { at: 'c' })
    it.run(6_000)
    return last
  }
  return { ...it, a, b, restart }
}

const statusOf = ({ replicator }: TestNode) => new ClusterStatusView(replicator).status()

/** The replaced members as a node sees them, each with its successor. */
const replacedAt = ({ replicator }: TestNode) =>
  new ClusterStatusView(replicator)
    .members()
    .flatMap(({ id, replacedBy }) => (replacedBy === undefined ? [] : [`${id} by ${replacedBy}`]))

test('a machine that returns with new names does not leave its cluster in the minority', () => {
  const it = setUp()
  const restarted = ['c1', 'c2', 'c3', 'c4'].map(it.restart)
  const last = restarted.at(-1) ?? it.a
  for (const node of [it.a, it.b, last]) {
    expect(statusOf(node)).toMatchObject({ members: 3, alive: 3, replaced: 3, minority: false })
    expect(replacedAt(node)).toEqual(['c1 by c4', 'c2 by c4', 'c3 by c4'])
  }
  // A member stays replaced while its successor is lost. The successor counts as a lost member.
  last.process.kill()
  it.run(60_000)
  expect(statusOf(it.a)).toMatchObject({ members: 3, alive: 2, replaced: 3, minority: false })
  expect(it.a.logged.filter((line) => line.includes('was replaced'))).toEqual([
    'info: a lost node was replaced {"member":"c1","address":"c.test:7400","by":"c2"}',
    'info: a lost node was replaced {"member":"c2","address":"c.test:7400","by":"c3"}',
    'info: a lost node was replaced {"member":"c3","address":"c.test:7400","by":"c4"}',
  ])
})

test('a node that returns at once with a new name does not count its old one', () => {
  const it = setUp()
  it.restart('c1').process.kill()
  it.run(1_000)
  const renamed = it.start('c2', ['a', 'b'], { at: 'c' })
  it.run(10_000)
  expect(statusOf(renamed)).toMatchObject({ members: 3, alive: 3, replaced: 1 })
})

test('a replaced member counts again after it has returned at another address', () => {
  const it = setUp()
  it.restart('c1')
  it.restart('c2')
  expect(replacedAt(it.a)).toEqual(['c1 by c2'])
  const back = it.start('c1', ['a', 'b'], { at: 'd' })
  it.run(6_000)
  expect(statusOf(it.a)).toMatchObject({ members: 4, alive: 4, replaced: 0 })
  back.process.kill()
  it.run(6_000)
  expect(statusOf(it.a)).toMatchObject({ members: 4, alive: 3, replaced: 0 })
})

test('a replaced member can be removed', () => {
  const it = setUp()
  it.restart('c1')
  it.restart('c2')
  expect(it.a.replicator.remove('c1')).toBe('dead')
  it.run(1_000)
  for (const node of [it.a, it.b]) {
    expect(statusOf(node)).toMatchObject({ members: 3, alive: 3, replaced: 0 })
  }
})

// All nodes advertise 127.0.0.1, for example.
test('a member that was alive together with this node counts despite an equal address', () => {
  const { plane } = setUpPlane()
  const { core } = plane
  neighboursOf(plane)
  const route = { isNewChange: true, isBooting: false, handOver() {} }
  for (const node of ['n2', 'n3']) {
    const record = liveRecord({ home: { node, inc: 1 } })
    receive(core, { key: keyOfId(node, 'infra.discovery'), record }, route)
  }
  const members = new Members(0)
  const routes = { nodeAt: () => undefined }
  const address = () => '10.0.0.1:80'
  const replacements = new Replacements({ core, members, routes, address, log: silentLog })
  members.hear({ node: 'n2', inc: 1, counter: 1, ageMs: 0 }, 0)
  replacements.tick(0)
  replacements.tick(LOST_MS)
  expect(replacements.successorOf('n2')).toBeUndefined()
  expect(replacements.successorOf('n3')).toBe('n1')
})
