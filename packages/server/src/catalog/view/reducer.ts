/**
 * Converts the keys of one family to the data that answers reads. To add a kind of data, write a
 * reducer and add it to `tables.ts`.
 *
 * @module
 */

import type { KeyValue } from '../engine.ts'

/** The data of one family. A new view gets new reducers, so there is no reset. */
export interface Reducer {
  /** Sets a key. Called in the order of revisions, or of keys while a view is being built. */
  put(entry: KeyValue): void
  /** Deletes a key. Sorted reads may still return it until `settle`. */
  delete(key: string): void
  /**
   * Called after the last change of a revision, in which each key changes at most once. It lets a
   * reducer delete several keys from a sorted list together, which is faster.
   */
  settle?(): void
}
