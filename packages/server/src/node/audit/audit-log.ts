/**
 * The audit log. It buffers lines and writes them in the background, so that a slow or full disk
 * neither delays nor fails a request.
 *
 * @module
 */

import {
  getOrAdd,
  isSystemError,
  pause,
  Serial,
  type Actor,
  type ClockAndLog,
} from '@rollcall/runtime'
import {
  CALLERS,
  isChange,
  type AuditEvent,
  type AuditWriter,
  type AuditSearch,
  type FoundLine,
} from '../../security/index.ts'
import type { Counter } from '../../telemetry/index.ts'
import type { BacklogFile } from './backlog-file.ts'
import { fieldsOf, startOf } from './line.ts'

/** The destination of the lines. Its methods reject with system errors. */
export interface AuditSink {
  readonly name: string
  /** The approximate maximum number of characters in one call of `write`. */
  readonly pieceLength: number
  /** Returns how many of the bytes it has written. */
  write(bytes: Buffer): Promise<number>
  search(search: AuditSearch): Promise<FoundLine[]>
}

export interface AuditLogOptions extends ClockAndLog {
  readonly node: string
  readonly sink: AuditSink
  readonly backlog: BacklogFile
  readonly dropped: Counter
  /** The size of the buffer in characters. Lines other than changes may fill an eighth of it. */
  readonly waitingMaxLength?: number
}

const WRITE_EVERY_MS = 200
const PAUSE_PER_FAILED_MS = 20
const REPEATS_WITHIN_MS = 60_000
const WAITING_MAX_LENGTH = 32 * 1_024 * 1_024
/** How long a stopping node waits for a sink that accepts nothing, such as a full pipe. */
const STOP_ATTEMPTS = 20
const STOP_PAUSE_MS = 25
/** A pipe that accepts nothing for this long is assumed to have lost its reader. */
const BLOCKED_MAX_MS = 5_000
/** How long `lostLately` remembers dropped lines. */
const LOSS_SHOWN_MS = 3_600_000
/** At most this many lines that could not be written to any file go to the node's log instead. */
const LOGGED_MAX = 1_000
const NEWLINE = 0x0a

export class AuditLog implements Actor, AuditWriter {
  /** Why the last write failed; undefined if it succeeded. */
  problem: string | undefined
  readonly #options: AuditLogOptions
  readonly #repeats = new Repeats()
  readonly #waiting: string[] = []
  #waitingLength = 0
  /**
   * The lines that are being written to the sink, and how many of their bytes it has accepted. They
   * precede the lines in `#waiting`.
   */
  #piece: Buffer = Buffer.alloc(0)
  #taken = 0
  /** Since when the sink has been failing or accepting nothing. */
  #blockedSinceMs: number | undefined
  /** When the write in progress started. */
  #busySinceMs = Number.POSITIVE_INFINITY
  #loss = { lines: 0, lastMs: Number.NEGATIVE_INFINITY }
  /** The number of dropped lines that have not been reported in the node's log yet. */
  #dropped = 0
  readonly #writing = new Serial()
  #start = { wallMs: Number.NaN, text: '' }

  constructor(options: AuditLogOptions) {
    this.#options = options
  }

  /** Whether a write is hanging, as it can on a network disk or a pipe without a reader. */
  get isHanging(): boolean {
    return this.#options.clock.monotonicMs() - this.#busySinceMs >= BLOCKED_MAX_MS
  }

  /** The memory of the lines that are not written yet. A character takes up to two bytes. */
  get heldBytes(): number {
    return 2 * this.#waitingLength + this.#piece.length
  }

  /** The number of lines that wait for a sink that fails or accepts nothing. */
  get unwritten(): number {
    return this.#blockedSinceMs === undefined && !this.isHanging
      ? 0
      : this.#waiting.length + this.#restOfPiece().length
  }

  /** The number of recently dropped lines. It returns to 0 an hour after the last drop. */
  get lostLately(): number {
    const { lines, lastMs } = this.#loss
    return this.#options.clock.monotonicMs() - lastMs < LOSS_SHOWN_MS ? lines : 0
  }

  /** Takes over the lines that the previous run could not write. Call it before `write`. */
  async resume(): Promise<void> {
    const { lines, lost } = await this.#options.backlog.read()
    for (const line of lines) this.#push(line)
    if (lost === 0) return
    this.#drop(lost)
    const { principal } = CALLERS.node
    this.#add({ principal, by: 'file', operation: 'audit.lost', result: 'ok', repeated: lost })
  }

  write(event: AuditEvent): void {
    if (isChange(event.result) || this.#repeats.isNew(event)) this.#add(event)
  }

  async search(search: AuditSearch): Promise<FoundLine[]> {
    await this.flush()
    return await this.#options.sink.search(search)
  }

  /** Writes lines until `signal` aborts, and then writes the remaining lines. */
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
      // Pause in proportion to the failed attempt: a rotation that fails on a full disk has read a
      // whole file first.
      const failedMs = this.problem === undefined ? 0 : clock.monotonicMs() - startMs
      pauseMs = Math.min(WRITE_EVERY_MS + PAUSE_PER_FAILED_MS * failedMs, REPEATS_WITHIN_MS)
    }
    this.#summarize()
    await this.flush()
    for (let attempt = 0; attempt < STOP_ATTEMPTS && this.#isBehind; attempt += 1) {
      if (this.problem !== undefined) break
      await pause(clock, STOP_PAUSE_MS)
      await this.flush()
    }
    await this.#keepUnwritten()
    this.#logDropped()
  }

  /** Resolves when the lines so far are written, or when the sink accepts no more. */
  flush(): Promise<void> {
    return this.#writing.run(async () => {
      await this.#writeAll()
      await this.#options.backlog.note(this.unwritten)
    })
  }

  get #isBehind(): boolean {
    return this.#taken < this.#piece.length || this.#waiting.length > 0
  }

  /** Returns the unwritten lines of `#piece`. A partly written line is included in full. */
  #restOfPiece(): string[] {
    const start = this.#piece.subarray(0, this.#taken).lastIndexOf(NEWLINE) + 1
    return this.#piece.toString('utf8', start).match(/[^\n]*\n/g) ?? []
  }

  async #keepUnwritten(): Promise<void> {
    const { backlog, log, sink } = this.#options
    const lines = [...this.#restOfPiece(), ...this.#waiting]
    if (await backlog.save(lines)) return
    for (const line of lines.slice(0, LOGGED_MAX))
      log.error(
        { file: sink.name, line: line.trimEnd() },
        'could not write a line of the audit log',
      )
    this.#drop(lines.length)
  }

  #add(event: AuditEvent): void {
    const { node, clock, waitingMaxLength = WAITING_MAX_LENGTH } = this.#options
    if (this.#waitingLength >= waitingMaxLength / (isChange(event.result) ? 1 : 8)) {
      this.#drop(1)
      return
    }
    const wallMs = clock.wallMs()
    if (wallMs !== this.#start.wallMs) this.#start = { wallMs, text: startOf(wallMs, node) }
    this.#push(this.#start.text + fieldsOf(event))
  }

  #push(line: string): void {
    this.#waiting.push(line)
    this.#waitingLength += line.length
  }

  #drop(lines: number): void {
    this.#loss = { lines: this.lostLately + lines, lastMs: this.#options.clock.monotonicMs() }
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
    const { sink, log, clock } = this.#options
    try {
      // Lines that arrive meanwhile wait for the next round, so that each sync covers many lines.
      for (let lines = this.#waiting.length; lines > 0 || this.#taken < this.#piece.length;) {
        if (this.#taken === this.#piece.length) lines -= this.#takePiece()
        this.#busySinceMs = clock.monotonicMs()
        const written = await sink.write(this.#piece.subarray(this.#taken)).finally(() => {
          this.#busySinceMs = Number.POSITIVE_INFINITY
        })
        if (written === 0) {
          this.#blockedSinceMs ??= clock.monotonicMs()
          if (clock.monotonicMs() - this.#blockedSinceMs >= BLOCKED_MAX_MS)
            this.#fail('its reader does not keep up')
          return
        }
        this.#taken += written
      }
    } catch (error) {
      if (!isSystemError(error)) throw error
      this.#blockedSinceMs ??= clock.monotonicMs()
      this.#fail(error.message)
      return
    }
    if (this.problem !== undefined) log.info({ file: sink.name }, 'writing the audit log again')
    this.problem = undefined
    this.#blockedSinceMs = undefined
  }

  #fail(reason: string): void {
    const { sink, log } = this.#options
    if (this.problem === undefined)
      log.error({ file: sink.name, reason }, 'cannot write the audit log')
    this.problem = reason
  }

  /** Moves lines from the buffer to `#piece`, and returns their number. */
  #takePiece(): number {
    let count = 0
    let length = 0
    for (const line of this.#waiting) {
      if (length >= this.#options.sink.pieceLength) break
      count += 1
      length += line.length
    }
    this.#piece = Buffer.from(this.#waiting.splice(0, count).join(''))
    this.#taken = 0
    this.#waitingLength -= length
    return count
  }
}

/**
 * The maximum number of distinct lines of one principal between two calls of `take`. Further events
 * are counted together.
 */
const LINES_MAX = 100

interface Counted {
  readonly event: AuditEvent
  repeated: number
}

/**
 * Counts refusals and failures that repeat, so that a client in a retry loop costs two lines a minute.
 */
class Repeats {
  readonly #byPrincipal = new Map<string, Map<string, Counted>>()

  /** Returns true if the event needs its own line, and false if it is only counted. */
  isNew(event: AuditEvent): boolean {
    const { principal, by, result } = event
    const known = getOrAdd(this.#byPrincipal, principal, () => new Map())
    const text = fieldsOf(event)
    if (!known.has(text) && known.size < LINES_MAX) {
      known.set(text, { event, repeated: 0 })
      return true
    }
    const key = known.has(text) ? text : `${by} ${result}`
    const counted = known.get(key) ?? {
      event: { principal, by, operation: 'various', result },
      repeated: 0,
    }
    counted.repeated += 1
    known.set(key, counted)
    return false
  }

  /** Returns an event for each count, and starts over. */
  take(): AuditEvent[] {
    const all = [...this.#byPrincipal.values()].flatMap((known) => [...known.values()])
    this.#byPrincipal.clear()
    return all.flatMap(({ event, repeated }) => (repeated > 0 ? [{ ...event, repeated }] : []))
  }
}
