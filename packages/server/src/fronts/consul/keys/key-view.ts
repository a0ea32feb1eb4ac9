/**
 * How a read presents keys: as they are stored, or in the virtual folder of `--consul-int32-folder`,
 * where each index fits a signed 32-bit integer. ADR 62 has the reasons. Pure.
 *
 * @module
 */

import type { MarkedKey } from '../../../operations/index.ts'

const INT32_MAX = 2 ** 31 - 1

export interface KeyView {
  /** What the client sees in front of each stored key. */
  readonly prefix: string
  /** Whether a later index may be lower, so that indexes can be compared only for equality. */
  readonly wraps: boolean
  /** Returns the index of an answer that last changed at `revision`. */
  indexOf(revision: number): number
  /** Presents a key of the answer that has this index. */
  present(entry: MarkedKey, index: number): MarkedKey
}

const AS_STORED: KeyView = {
  prefix: '',
  wraps: false,
  indexOf: (revision) => revision,
  present: (entry) => entry,
}

/** Returns the view for the key or prefix in the path of a request. */
export function viewOf(path: string, int32Folder: string | undefined): KeyView {
  if (int32Folder === undefined) return AS_STORED
  const prefix = `${int32Folder}/`
  if (!path.startsWith(prefix)) return AS_STORED
  return {
    prefix,
    wraps: true,
    indexOf: (revision) => (revision % INT32_MAX) + 1,
    // Micronaut ignores the header, and waits with the `ModifyIndex` of one of the keys.
    present: (entry, index) => ({
      ...entry,
      key: prefix + entry.key,
      createRevision: index,
      modRevision: index,
    }),
  }
}
