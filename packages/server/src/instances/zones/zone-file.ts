/**
 * Keeps the replicas in `zones.ndjson`, so that a restart removes nothing while a zone is unreachable.
 *
 * The first line is the wall time of the write. The others are messages: the notes of this node, and
 * the pages that a new follower would receive.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import {
  isSystemError,
  withoutRepeats,
  type Actor,
  type ClockAndLog,
  type Logger,
} from '@rollcall/runtime'
import { replaceFile } from '@rollcall/runtime/replace-file'
import { BATCH_BYTES } from '../replication/constants.ts'
import { encodeMessage, MessageDecoder } from '../replication/wire/message-codec.ts'
import type { PageMessage, ZoneNote } from './messages.ts'
import { selector } from './selection.ts'
import { Stream } from './stream.ts'
import { noSums } from './sums.ts'
import type { Zones } from './zones.ts'

export interface ZoneFileOptions extends ClockAndLog {
  readonly folder: string
  readonly zones: Zones
}

const PAUSE_MS = 1_000
/** The pause between writes is also at least this multiple of the duration of the last write. */
const REST_FACTOR = 50
/** Without changes, the file is still written at this interval, to update the ages in it. */
const REFRESH_MS = 300_000
/** When the node stops, the last write is abandoned if it takes longer than this. */
const STOP_WITHIN_MS = 1_000

export class ZoneFile implements Actor {
  readonly #options: ZoneFileOptions
  readonly #path: string
  readonly #log: Logger
  /** False until the file has been read, so that half-filled replicas cannot replace it. */
  #isRead = false

  constructor(options: ZoneFileOptions) {
    this.#options = options
    this.#path = join(options.folder, 'zones.ndjson')
    this.#log = withoutRepeats(options.log, options.clock)
  }

  /** Fills the replicas, before replication starts. Skips damaged lines, since a sync repairs the copy. */
  async read(): Promise<void> {
    const decoder = new MessageDecoder()
    let writtenAgoMs: number | undefined
    try {
      for await (const line of createInterface(createReadStream(this.#path))) {
        writtenAgoMs ??= Math.max(0, this.#options.clock.wallMs() - Number(line)) || 0
        const message = decoder.decode(line)
        if (message?.kind === 'zone-page') this.#fill(message)
        if (message?.kind === 'zone-notes')
          for (const note of message.notes) this.#learn(note, writtenAgoMs)
      }
    } catch (error) {
      if (!isSystemError(error)) throw error
      if (error.code !== 'ENOENT') this.#fail(error)
    }
    this.#isRead = true
  }

  /** Writes the file after changes, and when `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { zones, clock } = this.#options
    let written = ''
    let tookMs = 0
    while (await clock.sleep(Math.max(PAUSE_MS, REST_FACTOR * tookMs), signal)) {
      const sinceMs = clock.monotonicMs()
      const states = Array.from(zones.others.values(), ({ replica }) => replica.homeZone.state)
      const version = [zones.changes, Math.floor(sinceMs / REFRESH_MS), ...states].join()
      if (version === written) continue
      if (await this.#write(signal)) written = version
      tookMs = clock.monotonicMs() - sinceMs
    }
    const late = new AbortController()
    const cancel = clock.after(STOP_WITHIN_MS, () => late.abort())
    await this.#write(late.signal)
    cancel()
  }

  #learn(note: ZoneNote, writtenAgoMs: number): void {
    const other = this.#options.zones.learn(note)
    if (!other || note.ageMs === undefined) return
    const atMs = this.#options.clock.monotonicMs() - writtenAgoMs - note.ageMs
    other.replica.heardAtMs = atMs
    other.follower.currentAtMs = atMs
    other.review()
  }

  #fill(page: PageMessage): void {
    const other = this.#options.zones.others.get(page.zone)
    if (!other?.hasCopy) return
    // The operator may have changed the selection.
    const selects = selector(other.selection)
    const copies = page.copies.filter(({ key }) => selects(key.service))
    const names = page.names.filter(({ service }) => !selects(service))
    other.replica.apply({ stream: 0, copies, names, sweep: undefined })
  }

  async #write(signal: AbortSignal): Promise<boolean> {
    if (!this.#isRead || this.#options.zones.others.size === 0) return false
    try {
      await replaceFile(this.#path, this.#lines(), { signal })
      return true
    } catch (error) {
      if (signal.aborted) return false
      if (!isSystemError(error)) throw error
      this.#fail(error)
      return false
    }
  }

  *#lines(): Iterable<string> {
    const others = [...this.#options.zones.others.values()]
    yield `${this.#options.clock.wallMs()}\n`
    yield `${encodeMessage({ kind: 'zone-notes', notes: others.map((other) => other.note()) })}\n`
    for (const { zone, replica, selection } of others) {
      const stream = new Stream(replica, { selection, sums: noSums() })
      const head = { kind: 'zone-page', zone, stream: 0, after: 0, page: 0, asOfMs: 0 } as const
      while (stream.hasPending) {
        yield `${encodeMessage({ ...head, ...stream.take(BATCH_BYTES).content })}\n`
      }
    }
  }

  #fail({ message: reason }: Error): void {
    this.#log.warn({ reason }, 'cannot use the file with the instances of other zones')
  }
}
