import { expect, test } from 'vitest'
import type { Snapshot } from '../engine.ts'
import { candidacyKey, FAMILY } from '../key-schema.ts'
import { lastingContent } from './lasting-content.ts'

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
