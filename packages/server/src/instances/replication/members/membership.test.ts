import { describe, expect, test } from 'vitest'
import { testNodes, type TestNode } from '../../../testing/instances/replication-harness.ts'
import { ClusterStatusView } from './cluster-status.ts'

const statesAt = ({ replicator }: TestNode) =>
  new ClusterStatusView(replicator).members().map(({ id, state }) => `${id} ${state}`)

const ENDS = {
  stopped: (node: TestNode) => {
    node.replicator.leave(() => {
      node.process.kill()
    })
  },
  killed: (node: TestNode) => {
    node.process.kill()
  },
}

describe.for(['stopped', 'killed'] as const)('a %s node that starts with another env', (how) => {
  function setUp(envs: readonly string[]) {
    const it = testNodes()
    const a = it.start('a', ['a', 'b'])
    let b = it.start('b', ['a', 'b'])
    it.run(8_000)
    for (const env of envs) {
      ENDS[how](b)
      it.run(2_000)
      b = it.start('b', ['a', 'b'], { env })
      it.run(8_000)
    }
    return { ...it, a, b }
  }

  test.for([['prod'], ['prod', 'default']])('is a ready member, and is listed once: %j', (envs) => {
    const { a, b } = setUp(envs)
    expect(b.replicator.state.ready).toBe(true)
    for (const node of [a, b]) expect(statesAt(node)).toEqual(['a alive', 'b alive'])
  })

  test('can be removed', () => {
    const { a, b, run } = setUp(['prod'])
    expect(a.replicator.remove('b')).toBe('alive')
    run(2_000)
    expect(b.replicator.state.ready).toBe(false)
    expect(statesAt(a)).toEqual(['a alive', 'b removed'])
  })
})
