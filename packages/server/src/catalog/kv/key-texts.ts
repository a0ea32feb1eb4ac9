/**
 * Keys as text, for clients that identify a version by the MD5 of its content instead of its
 * revision.
 *
 * @module
 */

import { isUtf8 } from 'node:buffer'
import { createHash } from 'node:crypto'
import { unlessCode } from '@rollcall/protocol/errors'
import { getOrAdd, within, type Later } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import { kvKey } from '../key-schema.ts'
import type { MarkedKeys } from '../sessions/marked-keys.ts'
import type { HeldKey } from '../view/kv-table.ts'
import { bufferOf, type PackedValue } from '../view/packed-value.ts'
import { ConfirmationWaiters } from './confirmation-waiters.ts'
import { changesKey } from './kv-feed.ts'

/** How long to wait for confirmation that the view is current. Clients abandon a read after 3 s. */
const CONFIRM_WAIT_MS = 2_000

/** A value in the view. All readers get the same object until the key is written. */
export interface KeyText {
  /** The MD5 of `bytes()`, in hexadecimal. */
  readonly md5: string
  readonly flags: string
  readonly modRevision: number
  /** The value as UTF-8, with U+FFFD in place of invalid bytes. Do not change it. */
  bytes(): Buffer
}

/**
 * How a client's copy of a key compares with the registry's versions.
 *
 * - `current`: the value in the view.
 * - `older`: an earlier version.
 * - `other`: no version that the registry has. It may be very old, or the client may hash other
 *   bytes.
 * - `undecided`: no version in the view, but the view may be behind, so the copy may be newer.
 *   Compare it again after `onConfirmed`.
 */
export type CopyState = 'current' | 'older' | 'other' | 'undecided'

export interface TextPut extends VersionAuthor {
  /** The new flags. By default, the key keeps its flags. */
  readonly flags?: string | undefined
  /** The MD5 that the key must have if it exists. */
  readonly ifMd5?: string | undefined
}

export type TextWritten = 'written' | 'unchanged' | 'conflict'

export class KeyTexts {
  readonly #core: CatalogCore
  readonly #marked: MarkedKeys
  readonly #texts = new WeakMap<HeldKey, KeyText>()
  readonly #md5OfVersions = new WeakMap<object, string>()
  readonly #confirmationWaiters: ConfirmationWaiters

  constructor(core: CatalogCore, marked: MarkedKeys) {
    this.#core = core
    this.#marked = marked
    this.#confirmationWaiters = new ConfirmationWaiters({
      confirm: async () => (await unlessCode('any', async () => this.confirm())) === true,
      clock: core.options.clock,
      stopping: core.stopping.signal,
    })
  }

  /**
   * Waits until the view has every write that any node has acknowledged. Returns false if the
   * engine does not confirm this in time; the view can still be read. Fails with `unavailable` if
   * there is no view.
   */
  confirm(): Later<boolean> {
    const point = this.#core.readNow()
    if (!point) return this.#core.readable({}).then(() => false)
    if (!this.#core.isShared) return true
    const waitMs = CONFIRM_WAIT_MS - (point.staleMs ?? 0)
    return waitMs > 0 && this.#confirmWithin(waitMs)
  }

  /**
   * Calls `listener` once, when the view is confirmed to have every write that was acknowledged
   * before this call. Returns a function that cancels the call.
   */
  onConfirmed(listener: () => void): () => void {
    return this.#confirmationWaiters.add(listener)
  }

  get(key: string): KeyText | undefined {
    const { kv, marks } = this.#core.tables
    const held = kv.get(kvKey(key))
    if (!held) return undefined
    let text = this.#texts.get(held)
    if (!text) {
      const { value, modRevision } = held
      const flags = marks.flagsOf(key, held) ?? '0'
      text = { md5: md5Of(value), flags, modRevision, bytes: () => utf8Of(value) }
      this.#texts.set(held, text)
    }
    return text
  }

  /**
   * Returns a function that reports the current state of a client's copy. Any hashing of large
   * values happens in this call; the returned function hashes again only after the key is written.
   * `md5` is empty if the client has no copy. `isConfirmed` is the result of `confirm`.
   */
  compare(key: string, md5: string, isConfirmed: boolean): () => CopyState {
    const judge = (): CopyState => this.#stateOf(key, md5) ?? (isConfirmed ? 'other' : 'undecided')
    let known = { text: this.get(key), state: judge() }
    return () => {
      const text = this.get(key)
      if (text !== known.text) known = { text, state: judge() }
      return known.state
    }
  }

  /** Calls `listener` after each write or delete of exactly this key. Returns a function that unsubscribes. */
  subscribe(key: string, listener: () => void): () => void {
    return this.#core.view.feed.subscribe(key, (changes) => {
      if (changesKey(changes, key)) listener()
    })
  }

  /** Writes a key, unless it already has this value and these flags. */
  async put(key: string, value: Uint8Array, options: TextPut = {}): Promise<TextWritten> {
    const { flags, ifMd5, principal, bearer } = options
    const isConditional = ifMd5 !== undefined
    if (isConditional) await this.#core.readable({ consistency: 'linearizable' })
    const found = this.get(key)
    if (isConditional && found && found.md5 !== ifMd5) return 'conflict'
    const condition = isConditional && { ifRevision: found?.modRevision ?? 0 }
    const step = { kind: 'put', key, value, flags, keepsFlags: true, ...condition } as const
    const { failures, hasWritten } = await this.#marked.apply([step], { principal, bearer })
    if (failures.length > 0) return 'conflict'
    return hasWritten ? 'written' : 'unchanged'
  }

  /** Classifies a client's copy. Returns undefined if the MD5 matches no version in the view. */
  #stateOf(key: string, md5: string): CopyState | undefined {
    const { kv, history } = this.#core.tables
    const stored = kvKey(key)
    // Some clients also send no MD5 for an empty value.
    if (md5 === '') return kv.get(stored)?.value.length ? 'older' : 'current'
    if (md5 === this.get(key)?.md5) return 'current'
    for (const version of history.of(stored).reverse()) {
      const { value } = version
      if (value === undefined) continue
      if (getOrAdd(this.#md5OfVersions, version, () => md5Of(value)) === md5) return 'older'
    }
    return undefined
  }

  async #confirmWithin(waitMs: number): Promise<boolean> {
    const limit = { clock: this.#core.options.clock, ms: waitMs }
    const reading = unlessCode('any', () => this.#core.readable({ consistency: 'linearizable' }))
    return (await within(reading, limit)) !== undefined
  }
}

function utf8Of(value: PackedValue): Buffer {
  const bytes = bufferOf(value)
  return isUtf8(bytes) ? bytes : Buffer.from(bytes.toString())
}

function md5Of(value: PackedValue): string {
  return createHash('md5').update(utf8Of(value)).digest('hex')
}
