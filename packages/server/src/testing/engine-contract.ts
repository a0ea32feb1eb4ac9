/**
 * The contract of the catalog's engines (`catalog/engine.ts`), as tests. Every engine runs this
 * suite.
 *
 * @module
 */

import { describe } from 'vitest'
import { commitContract } from './engine-contract/commits.ts'
import type { EngineKind } from './engine-contract/storage.ts'
import { leaseContract } from './engine-contract/leases.ts'
import { limitContract } from './engine-contract/limits.ts'
import { reopeningContract } from './engine-contract/reopening.ts'
import { serialOrderContract } from './engine-contract/serial-order.ts'
import { snapshotContract } from './engine-contract/snapshots.ts'
import { watchContract } from './engine-contract/watch.ts'

export type { EngineKind } from './engine-contract/storage.ts'

/** Declares the tests for one kind of engine. */
export function runEngineContract(kind: EngineKind): void {
  describe(`the ${kind.name} engine`, () => {
    describe('commits', () => {
      commitContract(kind)
      serialOrderContract(kind)
    })
    describe('limits', () => {
      limitContract(kind)
    })
    describe('watches', () => {
      watchContract(kind)
    })
    describe('leases', () => {
      leaseContract(kind)
    })
    describe('snapshots', () => {
      snapshotContract(kind)
    })
    describe('reopening', () => {
      reopeningContract(kind)
    })
  })
}
