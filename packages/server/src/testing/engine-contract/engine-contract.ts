/**
 * The contract of the catalog's engines (`catalog/engine.ts`), as tests. Every engine runs this
 * suite.
 *
 * @module
 */

import { describe } from 'vitest'
import { commitContract } from './commits.ts'
import type { EngineKind } from './storage.ts'
import { leaseContract } from './leases.ts'
import { limitContract } from './limits.ts'
import { reopeningContract } from './reopening.ts'
import { serialOrderContract } from './serial-order.ts'
import { snapshotContract } from './snapshots.ts'
import { watchContract } from './watch.ts'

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
