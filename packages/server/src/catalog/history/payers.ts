/**
 * Decides whose versions a full history deletes: the oldest of its largest user, one by one. So a
 * user loses versions only while no other has more bytes.
 *
 * @module
 */

import { appendTo } from '@rollcall/runtime'
import type { StoredVersion } from './versions.ts'

/** The bytes of all users of the history. */
export class Payers {
  readonly #versions = new Map<string, StoredVersion[]>()

  /**
   * A version belongs to its principal. One without a principal belongs to the last principal that
   * wrote its subject, or else to the first segment of the key, or to Sentinel's application.
   */
  add(subject: string, versions: readonly StoredVersion[]): void {
    const oldestFirst = versions.toSorted(byAge)
    const writer = oldestFirst.findLast(({ principal }) => principal !== undefined)?.principal
    const segment = subject.slice(0, Math.max(1, subject.indexOf('/', 2)))
    for (const version of oldestFirst) {
      const principal = version.principal ?? writer
      const payer = principal === undefined ? segment : `@${principal}`
      appendTo(this.#versions, payer, version)
    }
  }

  /** Returns the versions to delete, so that at most `keptBytes` remain. */
  beyond(keptBytes: number): StoredVersion[] {
    const ranked: { readonly version: StoredVersion; readonly payerBytes: number }[] = []
    let bytes = 0
    for (const own of this.#versions.values()) {
      // The size of the payer when this version is its oldest.
      let payerBytes = 0
      for (const version of own.sort(byAge).reverse()) {
        payerBytes += version.cost
        ranked.push({ version, payerBytes })
      }
      bytes += payerBytes
    }
    const deleted: StoredVersion[] = []
    for (const { version } of ranked.sort((left, right) => right.payerBytes - left.payerBytes)) {
      if (bytes <= keptBytes) break
      bytes -= version.cost
      deleted.push(version)
    }
    return deleted
  }
}

/** A restore writes all records at once. */
function byAge(left: StoredVersion, right: StoredVersion): number {
  return left.written - right.written || left.revision - right.revision
}
