/**
 * Records when each token of the access file was last used. A use in a different minute than the
 * previous use is *news*, which is saved to disk and sent to the other nodes.
 *
 * @module
 */

import type { TokenView } from '@rollcall/protocol'
import type { AccessList } from './file/access-list.ts'

type Sighting = NonNullable<TokenView['lastUse']>
type SightingKind = 'use' | 'refusal'

/** The last use and the last refusal of one token. It is stored and sent to other nodes as JSON. */
export interface TokenNote {
  readonly hash: string
  /** Since when this node has been recording the uses of the token. */
  sinceMs: number
  use?: Sighting | undefined
  refusal?: Sighting | undefined
}

export interface TokenUsesOptions {
  readonly node: string
  readonly file: { readonly current: AccessList; onChange(listener: () => void): void } | undefined
  readonly clock: { wallMs(): number }
}

const KINDS: readonly SightingKind[] = ['use', 'refusal']
const MINUTE_MS = 60_000
const REMOVED_MAX = 10_000

export class TokenUses {
  /** A counter that increases whenever the notes should be stored. */
  version = 0
  readonly #options: TokenUsesOptions
  readonly #notes = new Map<string, TokenNote>()
  /** The number of open requests of each token, with the address of the latest request. */
  readonly #open = new Map<string, { count: number; address: string | undefined }>()
  readonly #news = new Set<TokenNote>()
  readonly #removed = new Set<string>()

  constructor(options: TokenUsesOptions) {
    const { file } = options
    this.#options = options
    if (!file) return
    this.#follow(file.current)
    file.onChange(() => this.#follow(file.current))
  }

  get notes(): ReadonlyMap<string, TokenNote> {
    return this.#notes
  }

  /** The hashes of the last tokens that were removed from the access file, the oldest first. */
  get removed(): ReadonlySet<string> {
    return this.#removed
  }

  /**
   * Records a hash from an earlier version of the access file. It counts as removed if the current
   * version lacks it.
   */
  noteEarlier(hash: string): void {
    if (this.#notes.has(hash)) return
    this.#removed.add(hash)
    const [oldest = hash] = this.#removed
    if (this.#removed.size > REMOVED_MAX) this.#removed.delete(oldest)
  }

  note(hash: string, kind: SightingKind, address: string | undefined): void {
    const note = this.#notes.get(hash)
    if (!note) return
    const { node, clock } = this.#options
    const at = clock.wallMs()
    if (note[kind]?.at === at) return
    const sighting = address === undefined ? { at, node } : { at, node, address }
    if (this.#set(note, kind, sighting)) this.#news.add(note)
  }

  /** Counts the token as in use until the returned function is called. */
  beginUse(hash: string, address: string | undefined): () => void {
    const open = this.#open.get(hash) ?? { count: 0, address }
    this.#open.set(hash, open)
    open.count += 1
    open.address = address
    return () => {
      this.note(hash, 'use', address)
      open.count -= 1
      if (open.count === 0) this.#open.delete(hash)
    }
  }

  /** Notes a use of each token that has an open request, since a watch may last for weeks. */
  noteOpen(): void {
    for (const [hash, { address }] of this.#open) this.note(hash, 'use', address)
  }

  /** Returns the notes with news of this node since the last call. */
  takeNews(): TokenNote[] {
    const news = [...this.#news]
    this.#news.clear()
    return news
  }

  /**
   * Merges the use and the refusal from another node's note, if they are later than those known
   * here.
   */
  merge(other: TokenNote): void {
    const note = this.#notes.get(other.hash)
    for (const kind of KINDS) {
      const sighting = other[kind]
      if (note && sighting && sighting.at > (note[kind]?.at ?? 0)) this.#set(note, kind, sighting)
    }
  }

  /** Restores a note that this node stored before it restarted. */
  restore(stored: TokenNote): void {
    const note = this.#notes.get(stored.hash)
    if (note) note.sinceMs = Math.min(note.sinceMs, stored.sinceMs)
    this.merge(stored)
  }

  /** Stores a use or a refusal, and returns whether it is news. */
  #set(note: TokenNote, kind: SightingKind, sighting: Sighting): boolean {
    const isNews = minuteOf(note[kind]) !== minuteOf(sighting)
    note[kind] = sighting
    if (isNews) this.version += 1
    return isNews
  }

  #follow({ tokens }: AccessList): void {
    const sinceMs = this.#options.clock.wallMs()
    for (const hash of this.#notes.keys()) {
      if (tokens.has(hash)) continue
      this.#notes.delete(hash)
      this.noteEarlier(hash)
    }
    for (const hash of tokens.keys()) {
      this.#removed.delete(hash)
      if (!this.#notes.has(hash)) this.#notes.set(hash, { hash, sinceMs })
    }
    this.version += 1
  }
}

function minuteOf(sighting: Sighting | undefined): number | undefined {
  return sighting && Math.floor(sighting.at / MINUTE_MS)
}
