/**
 * A group with a coordinator, for the tests of how long checkpoints are kept.
 *
 * @module
 */

import { encodeJson } from '../../catalog/engine/json-value.ts'
import type { ShardSource } from '../../catalog/index.ts'
import { groupPartKey } from '../../catalog/key-schema.ts'
import { setUpGroup } from './group-harness.ts'

export const MINUTE_MS = 60_000

export async function setUp(source: ShardSource) {
  const t = await setUpGroup({ source, debounceMs: 0 })
  const coordinator = t.coordinator('n1')
  await t.pass(1_500)
  return {
    ...t,
    /** Stores checkpoints as earlier owners did. */
    store: async (shards: readonly string[], { group = 'g', dataBase64 = '' } = {}) => {
      const value = encodeJson({ token: 1, dataBase64 })
      const keys = shards.map((shard) => groupPartKey(group, 'checkpoint', shard))
      const then = keys.map((key) => ({ kind: 'put', key, value }) as const)
      await t.harness.engine.commit({ compares: [], then })
    },
    /** Returns the shards that have a checkpoint after some time. */
    keptAfter: async (ms: number) => {
      t.skip(ms)
      await t.pass(300)
      return [...t.groups.get('g').checkpoints.keys()]
    },
    async [Symbol.asyncDispose]() {
      await coordinator[Symbol.asyncDispose]()
      await t.harness[Symbol.asyncDispose]()
    },
  }
}
