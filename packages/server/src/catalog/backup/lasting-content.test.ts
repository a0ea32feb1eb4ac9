import { expect, test } from 'vitest'
import type { Snapshot } from '../engine.ts'
import { candidacyKey, FAMILY, groupPartKey } from '../key-schema.ts'
import { lastingContent, survivesRevisionShift } from './lasting-content.ts'

test('omits candidacies, whose order a copy would change, and keeps keys and repeated requests', async () => {
  const kept = [`${FAMILY.kv}/a`, `${FAMILY.request}/n1/key`]
  const entry = { value: new Uint8Array(), lease: 0, createRevision: 1, modRevision: 1 }
  const snapshot: Snapshot = {
    revision: 1,
    generation: 1,
    leases: [],
    async *pages() {
      yield [candidacyKey('job', 'waiter'), ...kept].map((key) => ({ key, ...entry }))
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  }
  const keys: string[] = []
  for await (const page of lastingContent(snapshot).pages())
    keys.push(...page.map(({ key }) => key))
  expect(keys).toEqual(kept)
})

test.for([
  [`${FAMILY.kv}/a`, true],
  [candidacyKey('job', 'waiter'), true],
  [`${FAMILY.session}/1/alive`, true],
  [groupPartKey('fetchers', 'assignment', 'a'), false],
] as const)('%s survives a shift of all revisions: %s', ([key, survives]) => {
  expect(survivesRevisionShift(key)).toBe(survives)
})
