import { expect, test } from 'vitest'
import { testNodes, type TestNode } from '../../testing/instances/replication-harness.ts'
import { CERTAIN_OPERATOR, stampThrough } from './override-origin.ts'
import { EMPTY_RECORD, statusOverride, type Patch } from './record.ts'
import { isRepeatedOverride } from './repeated-override.ts'

const REF = { env: 'default', service: 'web', id: 'a' }
const DRAIN = { statusOverride: 'out_of_service' } as const
const UNDRAIN = { statusOverride: null } as const

/** Two nodes that agree on an instance with this patch. */
function setUp(first: Patch) {
  const world = testNodes()
  const [a, b] = [world.start('A', []), world.start('B', ['A'])]
  world.run(5_000)
  a.plane.register({ ref: REF, facts: { addresses: [] } })
  world.run(1_000)
  a.plane.set(REF, first, { principal: 'ann' })
  world.run(1_000)
  return { run: world.run, a, b }
}

const recordAt = ({ plane }: TestNode) => plane.instance(REF).instance.record

test.for<[string, Patch, Patch, Patch]>([
  ['a drain', DRAIN, UNDRAIN, DRAIN],
  ['an undrain', {}, DRAIN, UNDRAIN],
  ["a protocol's drain", DRAIN, UNDRAIN, { ...DRAIN, protocol: 'eureka' }],
])('%s wins over an earlier change that its node has not received', ([, first, unseen, last]) => {
  const { a, b, run } = setUp(first)
  a.plane.set(REF, unseen)
  // The clock of B advances, but no message is delivered.
  b.plane.core.stamps.observe(a.plane.core.stamps.next().at)
  b.plane.set(REF, last)
  run(1_000)

  for (const node of [a, b])
    expect(statusOverride(recordAt(node)) ?? null).toBe(last.statusOverride)
})

test.each([DRAIN, UNDRAIN])('no watcher or history shows the repetition of %j', (patch) => {
  const { a, b, run } = setUp(patch)
  const observe = () =>
    [a, b].map((node) => ({
      revision: node.plane.stats().revision,
      history: node.plane.explain(REF).history.length,
      principal: recordAt(node).override?.principal,
    }))
  const before = observe()
  b.plane.set(REF, patch, { principal: 'bob' })
  run(1_000)

  expect(observe()).toEqual(before)
})

test.each<[Patch, Patch]>([
  [{ ...DRAIN, protocol: 'eureka' }, DRAIN],
  [{ machineDrain: { machine: 'abc' } }, DRAIN],
  [DRAIN, { statusOverride: 'down' }],
])('after %j, the patch %j is no repetition', (first, second) => {
  const { a, b, run } = setUp(first)
  b.plane.set(REF, second, { principal: 'bob' })
  run(1_000)

  for (const node of [a, b]) {
    expect(recordAt(node).override?.principal).toBe('bob')
    expect(node.plane.explain(REF).history).toHaveLength(3)
  }
})

test.each([
  ['down', CERTAIN_OPERATOR, true],
  ['down', 'operator', false],
  ['protection_ended', CERTAIN_OPERATOR, false],
] as const)('an operator repeats %s with the label %s: %s', (value, label, expected) => {
  const by = { node: 'A', inc: 0 }
  const before = { ...EMPTY_RECORD, override: { value, over: stampThrough({ at: 1, by }, label) } }

  expect(isRepeatedOverride(before, { value, over: stampThrough({ at: 2, by }) })).toBe(expected)
})
