/**
 * The memory reserve from which a full node still allows small writes of keys, such as those of
 * locks, semaphores and counters.
 *
 * Use of the reserve is counted rather than measured, so the reserve is available however far a
 * leak has overshot a memory mark. It is divided by principal and then by folder, so a leak uses up
 * only its own share. A key is charged for as long as it is larger than it was before its first
 * write from the reserve.
 *
 * @module
 */

import { RECORD_BYTES } from '../../catalog/index.ts'
import { shareOf } from '../limits/shared-limits.ts'

/** A key that a write creates or enlarges. */
export interface KeyGrowth {
  /** Identifies the key. Its folders select the share. */
  readonly name: string
  /** The size after the write. */
  readonly bytes: number
  /** Returns the size of the key in the view, or 0 if the key does not exist. */
  readonly currentBytes: () => number
}

interface Entry {
  readonly key: Pick<KeyGrowth, 'name' | 'currentBytes'>
  /** The shares that the key is charged to, starting with the widest. */
  readonly shares: readonly string[]
  readonly initialBytes: number
  chargedBytes: number
  runningWrites: number
}

/**
 * How many folder levels select a share. One is too few, because programs often share the first
 * folder, as in `service/NAME/`.
 */
const FOLDER_DEPTH = 2
/** The overhead of the key in the view, of its marks, and of its entry in the reserve. */
const ENTRY_BYTES = 2 * RECORD_BYTES
const ENTRIES_PER_SWEEP = 1_000
const WHOLE_RESERVE = ''

export class KeyReserve {
  readonly #view: { readonly isBehind: boolean }
  readonly #entries = new Map<string, Entry>()
  readonly #usedBytes = new Map<string, number>()
  #unswept: Iterator<Entry, undefined> | undefined

  constructor(view: { readonly isBehind: boolean }) {
    this.#view = view
  }

  /**
   * Charges the keys of one write, or returns undefined if a share is too small for them. Call the
   * returned function when the write has finished.
   */
  take(principal: string, keys: readonly KeyGrowth[], maxBytes: number): (() => void) | undefined {
    const taken: Entry[] = []
    const finish = (): void => {
      for (const entry of taken) {
        entry.runningWrites -= 1
        this.#recount(entry)
      }
    }
    for (const key of keys) {
      const entry = this.#entries.get(key.name) ?? newEntry(principal, key)
      const bytes = Math.max(entry.chargedBytes, chargeOf(entry, key.bytes))
      if (!this.#fits(entry, bytes - entry.chargedBytes, maxBytes)) {
        finish()
        return undefined
      }
      this.#entries.set(key.name, entry)
      this.#charge(entry, bytes)
      entry.runningWrites += 1
      taken.push(entry)
    }
    return finish
  }

  /**
   * Releases the charge for keys that were deleted or have shrunk. Each call checks the next
   * `ENTRIES_PER_SWEEP` keys.
   */
  sweep(): void {
    this.#unswept ??= this.#entries.values()
    for (let count = 0; count < ENTRIES_PER_SWEEP; count += 1) {
      const { value: entry } = this.#unswept.next()
      if (!entry) {
        this.#unswept = undefined
        return
      }
      this.#recount(entry)
    }
  }

  #fits({ shares }: Entry, moreBytes: number, maxBytes: number): boolean {
    if (moreBytes === 0) return true
    let allowedBytes = maxBytes
    let outerBytes = this.#usedBytes.get(WHOLE_RESERVE) ?? 0
    for (const share of shares.slice(1)) {
      const usedBytes = this.#usedBytes.get(share) ?? 0
      allowedBytes = shareOf(allowedBytes, outerBytes - usedBytes)
      outerBytes = usedBytes
    }
    return outerBytes + moreBytes <= allowedBytes
  }

  #recount(entry: Entry): void {
    // A view that lags would show a written key as missing.
    if (entry.runningWrites > 0 || this.#view.isBehind) return
    // Never raise the charge here: growth through another node is charged on that node.
    this.#charge(entry, Math.min(entry.chargedBytes, chargeOf(entry, entry.key.currentBytes())))
    if (entry.chargedBytes === 0) this.#entries.delete(entry.key.name)
  }

  #charge(entry: Entry, bytes: number): void {
    if (bytes === entry.chargedBytes) return
    for (const share of entry.shares) {
      const usedBytes = (this.#usedBytes.get(share) ?? 0) + bytes - entry.chargedBytes
      if (usedBytes === 0) this.#usedBytes.delete(share)
      else this.#usedBytes.set(share, usedBytes)
    }
    entry.chargedBytes = bytes
  }
}

function newEntry(principal: string, key: KeyGrowth): Entry {
  const folders = key.name.split('/').slice(0, -1)
  const shares = [WHOLE_RESERVE]
  for (let depth = 0; depth <= FOLDER_DEPTH; depth += 1) {
    shares.push(JSON.stringify([principal, depth, ...folders.slice(0, depth)]))
  }
  return { key, shares, initialBytes: key.currentBytes(), chargedBytes: 0, runningWrites: 0 }
}

function chargeOf({ initialBytes }: Entry, bytes: number): number {
  return bytes > initialBytes ? ENTRY_BYTES + bytes - initialBytes : 0
}
