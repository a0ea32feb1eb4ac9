/**
 * Records the changes of each service's visible instances, so that an operator can ask later why a
 * service was short of instances.
 *
 * No request waits for the disk: each change is encoded as a line at once, and the lines are written
 * four times a second. Keeping the changes as objects until then would cost more, since they would
 * survive garbage collections.
 *
 * @module
 */

import { DISCOVERY_SERVICE, type InstanceStatus } from '@rollcall/protocol'
import { isSystemError, pause, type Actor, type Clock, type Logger } from '@rollcall/runtime'
import { shownStatus, type Entry } from '../table/entry.ts'
import type { ChangeNote } from '../change-note.ts'
import type { PlaneCore } from '../plane-core.ts'
import { shareBytes } from '../retention/shares.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { Segments, type SegmentLimits } from './segments.ts'
import {
  decodeEvent,
  encodeEvent,
  lineStart,
  type Counts,
  type Span,
  type StatusChange,
} from './status-change.ts'
import { setterOf } from './status-setter.ts'

export interface TimelineOptions {
  readonly clock: Clock
  readonly log: Logger
}

export interface RecordedChanges {
  /** The counts at the start of the period. */
  readonly start: Counts
  readonly changes: readonly StatusChange[]
}

const DAY_MS = 86_400_000
export const TIMELINE_LIMITS: SegmentLimits = { keepMs: DAY_MS, maxBytes: 67_108_864 }
const EVERY_MS = 250
/** Changes that are decoded in one step, which takes a few milliseconds. */
const STEP = 2_000
/** Lines move to a buffer when they have this many characters together. */
const CHUNK_LENGTH = 8_192
const CHUNKS_PER_APPEND = 32
/**
 * The most bytes that may wait for the disk; the memory share `unwrittenTimeline` may lower it. Beyond
 * that, all waiting changes are dropped.
 */
const PENDING_MAX_BYTES = 100_000_000
const NEWLINE = 0x0a

export class Timeline implements Actor {
  readonly #options: TimelineOptions
  #segments = Segments.inMemory(TIMELINE_LIMITS)
  /** The lines that wait for the disk: the older ones in `#chunks`, and the newest in `#lines`. */
  readonly #chunks: Buffer[] = []
  #chunkBytes = 0
  #lines = ''
  #written: Promise<void> = Promise.resolve()
  /** The time of the last change that was lost. */
  #lostAtMs = 0
  #isFailureReported = false

  constructor(options: TimelineOptions) {
    this.#options = options
  }

  get heldBytes(): number {
    return this.#chunkBytes + this.#lines.length
  }

  /** Starts to record the changes of a plane. Call it when its table is complete. */
  begin(core: PlaneCore, segments: Segments = this.#segments): void {
    const nowMs = this.#options.clock.wallMs()
    this.#segments = segments
    segments.begin(nowMs)
    const maxBytes = Math.min(PENDING_MAX_BYTES, shareBytes(core.options, 'unwrittenTimeline'))
    core.statusChanges.add((entry, before, note) => {
      this.#lines += lineOfChange(entry, { before, note, atMs: this.#options.clock.wallMs() })
      if (this.#lines.length >= CHUNK_LENGTH) this.#endChunk()
      if (this.heldBytes > maxBytes) this.#lose('the disk does not respond')
    })
    this.#lines += lineOfStart(core, nowMs)
  }

  /** The times at which a process of this node began to record. */
  async startsIn({ options }: PlaneCore, span: Span): Promise<readonly number[]> {
    const key = { env: options.env, service: DISCOVERY_SERVICE }
    const { changes } = await this.read(key, span, NOTHING)
    const starts = changes.filter(({ event, id }) => event === 'loaded' && id === options.node)
    return starts.map(({ atMs }) => atMs)
  }

  /** Epoch milliseconds since which no change is missing. */
  get completeSinceMs(): number {
    return Math.max(this.#segments.fromMs ?? this.#options.clock.wallMs(), this.#lostAtMs)
  }

  async run(signal: AbortSignal): Promise<void> {
    while (await this.#options.clock.sleep(EVERY_MS, signal)) await this.write()
    await this.write()
  }

  /** Writes all changes up to now. */
  write(): Promise<void> {
    this.#written = this.#written.then(() => this.#writePending())
    return this.#written
  }

  /**
   * Returns the changes of a service within a period. `now` has the current counts of the service.
   */
  async read(
    { env, service }: ServiceKey,
    { fromMs, toMs }: Span,
    now: Counts,
  ): Promise<RecordedChanges> {
    await this.write()
    const changes: StatusChange[] = []
    for await (const change of this.#changesOf({ env, service }, fromMs)) {
      // If the period had no changes, the first change after it gives the counts during the period.
      if (change.atMs > toMs) return { start: countsBefore(changes[0] ?? change), changes }
      changes.push(change)
    }
    return { start: changes[0] ? countsBefore(changes[0]) : now, changes }
  }

  async *#changesOf(key: ServiceKey, fromMs: number): AsyncIterable<StatusChange> {
    const start = Buffer.from(lineStart(key))
    let count = 0
    for await (const bytes of this.#segments.since(fromMs)) {
      for (let at = bytes.indexOf(start); at !== -1; at = bytes.indexOf(start, at + 1)) {
        const end = bytes.indexOf(NEWLINE, at + 1)
        const line = bytes.toString('utf8', at + 1, end === -1 ? bytes.length : end)
        const change = decodeEvent(line)
        if (change && change.atMs >= fromMs) yield change
        count += 1
        if (count % STEP === 0) await pause(this.#options.clock, 0)
      }
    }
  }

  /**
   * Writes the changes that are pending now. Later changes wait for the next write, since a busy
   * node would otherwise write without pause.
   */
  async #writePending(): Promise<void> {
    const chunks = this.#takePending()
    for (let at = 0; at < chunks.length; at += CHUNKS_PER_APPEND)
      await this.#append(Buffer.concat(chunks.slice(at, at + CHUNKS_PER_APPEND)))
  }

  #endChunk(): void {
    if (this.#lines === '') return
    const chunk = Buffer.from(this.#lines)
    this.#chunks.push(chunk)
    this.#chunkBytes += chunk.length
    this.#lines = ''
  }

  #takePending(): Buffer[] {
    this.#endChunk()
    this.#chunkBytes = 0
    return this.#chunks.splice(0)
  }

  async #append(lines: Buffer): Promise<void> {
    try {
      await this.#segments.append(lines, this.#options.clock.wallMs())
      this.#isFailureReported = false
    } catch (error) {
      if (!isSystemError(error)) throw error
      this.#lose(error.message)
    }
  }

  #lose(reason: string): void {
    this.#takePending()
    this.#lostAtMs = this.#options.clock.wallMs()
    if (this.#isFailureReported) return
    this.#isFailureReported = true
    this.#options.log.warn({ reason }, 'cannot write the timeline; dropped the latest changes')
  }
}

interface Cause {
  readonly before: InstanceStatus | undefined
  readonly note: ChangeNote | undefined
  readonly atMs: number
}

const NOTHING: Counts = { instanceCount: 0, upCount: 0 }

/**
 * Returns the event that marks the start of this node, which is itself an instance of the registry.
 */
function lineOfStart({ options, table }: PlaneCore, atMs: number): string {
  const { node: id, env, zone } = options
  const key = { env, service: DISCOVERY_SERVICE }
  const { shownCount = 0, statusUpCount: upCount = 0 } = table.service(key) ?? {}
  const counts = { instanceCount: shownCount, upCount }
  const change = { atMs, zone, id, event: 'loaded', detail: '', ...counts } as const
  return encodeEvent(key, { ...change, before: undefined, after: undefined })
}

function lineOfChange(entry: Entry, { before, note, atMs }: Cause): string {
  const { service, zone, id } = entry
  const after = shownStatus(entry)
  const key = { env: service.env, service: service.name }
  return encodeEvent(key, {
    atMs,
    zone,
    id,
    event: note?.event ?? 'content_set',
    detail: note?.detail ?? '',
    before,
    after,
    setter: after === undefined || after === 'up' ? undefined : setterOf(entry.record),
    instanceCount: service.shownCount,
    upCount: service.statusUpCount,
  })
}

function countsBefore({ before, after, instanceCount, upCount }: StatusChange): Counts {
  return {
    instanceCount: instanceCount - Number(after !== undefined) + Number(before !== undefined),
    upCount: upCount - Number(after === 'up') + Number(before === 'up'),
  }
}
