/**
 * The audit log. It buffers lines and writes them in the background, so that a slow or full disk
 * neither delays nor fails a request.
 *
 * @module
 */

import type { AuditLine, AuditQuery } from '@rollcall/protocol'
import { isSystemError, type Actor, type Clock, type Logger } from '@rollcall/runtime'
import { isChange, type AuditEvent, type AuditWriter } from '../../security/index.ts'
import type { Counter } from '../../telemetry/index.ts'
import { fieldsOf, startOf } from './line.ts'
import { Repeats } from './repeats.ts'

/** Where the lines go. Its methods reject with the errors of the system. */
export interface AuditSink {
  readonly name: string
  /** `write` gets about so many characters at most. */
  readonly pieceLength: number
  /** Returns how many of the bytes it has written. */
  write(bytes: Buffer): Promise<number>
  recent(query: AuditQuery): Promise<AuditLine[]>
}

export interface AuditLogOptions {
  readonly node: string
  readonly sink: AuditSink
  readonly clock: Clock
  readonly log: Logger
  readonly dropped: Counter
  /** The size of the buffer in characters. Lines other than changes may fill an eighth of it. */
  readonly waitingMaxLength?: number
}

const WRITE_EVERY_MS = 200
const PAUSE_PER_FAILED_MS = 20
const REPEATS_WITHIN_MS = 60_000
const WAITING_MAX_LENGTH = 32 * 1_024 * 1_024
/** How long a stop waits for a sink that accepts nothing, such as a full pipe. */
const STOP_ATTEMPTS = 20
const STOP_PAUSE_MS = 25
const NEWLINE = 0x0a

export class AuditLog implements Actor, AuditWriter {
  /** Why the last write failed; undefined if it succeeded. */
  problem: string | undefined
  readonly #options: AuditLogOptions
  readonly #repeats = new Repeats()
  readonly #waiting: string[] = []
  #waitingLength = 0
  /** Bytes that the sink has not accepted yet. They come before the waiting lines. */
  #rest: Buffer = Buffer.alloc(0)
  /** Lines that did not fit into the buffer, and are not in the log of the node yet. */
  #dropped = 0
  #writing: Promise<void> = Promise.resolve()
  #start = { wallMs: Number.NaN, text: '' }

  constructor(options: AuditLogOptions) {
    this.#options = options
  }

  write(event: AuditEvent): void {
    if (isChange(event.result) || this.#repeats.isNew(event)) this.#add(event)
  }

  async recent(query: AuditQuery): Promise<AuditLine[]> {
    await this.flush()
    return await this.#options.sink.recent(query)
  }

  /** Writes until `signal` aborts, and then the last lines. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    let sinceMs = clock.monotonicMs()
    let pauseMs = WRITE_EVERY_MS
    while (await clock.sleep(pauseMs, signal)) {
      if (clock.monotonicMs() - sinceMs >= REPEATS_WITHIN_MS) {
        sinceMs = clock.monotonicMs()
        this.#summarize()
      }
      const startMs = clock.monotonicMs()
      await this.flush()
      // A rotation that fails on a full disk has read a whole file first.
      const failedMs = this.problem === undefined ? 0 : clock.monotonicMs() - startMs
      pauseMs = Math.min(WRITE_EVERY_MS + PAUSE_PER_FAILED_MS * failedMs, REPEATS_WITHIN_MS)
    }
    this.#summarize()
    await this.flush()
    for (let attempt = 0; attempt < STOP_ATTEMPTS && this.#isBehind; attempt += 1) {
      if (this.problem !== undefined) break
      await new Promise<void>((resolve) => clock.after(STOP_PAUSE_MS, resolve))
      await this.flush()
    }
    this.#drop(this.#waiting.length + this.#rest.filter((byte) => byte === NEWLINE).length)
    this.#logDropped()
  }

  /** Resolves when the lines so far are written, or when the sink accepts no more. */
  flush(): Promise<void> {
    this.#writing = this.#writing.then(() => this.#writeAll())
    return this.#writing
  }

  get #isBehind(): boolean {
    return this.#rest.length + this.#waiting.length > 0
  }

  #add(event: AuditEvent): void {
    const { node, clock, waitingMaxLength = WAITING_MAX_LENGTH } = this.#options
    if (this.#waitingLength >= waitingMaxLength / (isChange(event.result) ? 1 : 8)) {
      this.#drop(1)
      return
    }
    const wallMs = clock.wallMs()
    if (wallMs !== this.#start.wallMs) this.#start = { wallMs, text: startOf(wallMs, node) }
    const line = this.#start.text + fieldsOf(event)
    this.#waiting.push(line)
    this.#waitingLength += line.length
  }

  #drop(lines: number): void {
    this.#dropped += lines
    this.#options.dropped.inc(lines)
  }

  #summarize(): void {
    for (const event of this.#repeats.take()) this.#add(event)
    this.#logDropped()
  }

  #logDropped(): void {
    const { log, sink } = this.#options
    const lines = this.#dropped
    if (lines > 0) log.error({ file: sink.name, lines }, 'dropped lines of the audit log')
    this.#dropped = 0
  }

  async #writeAll(): Promise<void> {
    const { sink, log } = this.#options
    const file = sink.name
    try {
      // Lines that arrive meanwhile wait for the next round, so that each sync covers many.
      for (let lines = this.#waiting.length; lines > 0 || this.#rest.length > 0;) {
        if (this.#rest.length === 0) lines -= this.#takePiece()
        const written = await sink.write(this.#rest)
        if (written === 0) return
        this.#rest = this.#rest.subarray(written)
      }
    } catch (error) {
      if (!isSystemError(error)) throw error
      if (this.problem === undefined)
        log.error({ file, reason: error.message }, 'cannot write the audit log')
      this.problem = error.message
      return
    }
    if (this.problem !== undefined) log.info({ file }, 'writing the audit log again')
    this.problem = undefined
  }

  /** Moves lines from the buffer to `#rest`, and returns their number. */
  #takePiece(): number {
    let count = 0
    let length = 0
    for (const line of this.#waiting) {
      if (length >= this.#options.sink.pieceLength) break
      count += 1
      length += line.length
    }
    this.#rest = Buffer.from(this.#waiting.splice(0, count).join(''))
    this.#waitingLength -= length
    return count
  }
}
