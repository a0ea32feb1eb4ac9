/**
 * Stores the lines of the timeline, in files or in memory. The oldest lines are dropped a segment
 * at a time.
 *
 * @module
 */

import { appendFile, readdir, readFile, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { unlessMissing } from '@rollcall/runtime'

export interface SegmentLimits {
  /** Lines are kept for at least this time, if they fit. */
  readonly keepMs: number
  readonly maxBytes: number
}

interface Segment {
  /**
   * The start of the segment; none of its lines is older. The next segment begins after the last
   * line of this segment.
   */
  readonly fromMs: number
  bytes: number
  /** Empty when the segment is in a file. */
  readonly chunks: Buffer[]
}

/**
 * A new segment begins when the current segment exceeds 1 / `SEGMENTS` of the size or age limit.
 */
const SEGMENTS = 8
const FILE = /^timeline-(\d{1,16})\.ndjson$/

export class Segments {
  readonly #folder: string | undefined
  readonly #limits: SegmentLimits
  /** The oldest first. */
  readonly #segments: Segment[]

  private constructor(folder: string | undefined, limits: SegmentLimits, segments: Segment[]) {
    this.#folder = folder
    this.#limits = limits
    this.#segments = segments
  }

  static inMemory(limits: SegmentLimits): Segments {
    return new Segments(undefined, limits, [])
  }

  /** Continues the files of an earlier process. Rejects when the folder cannot be read. */
  static async inFolder(folder: string, limits: SegmentLimits): Promise<Segments> {
    const segments: Segment[] = []
    for (const name of await readdir(folder)) {
      const [, fromMs] = FILE.exec(name) ?? []
      if (fromMs === undefined) continue
      const { size } = await stat(join(folder, name))
      segments.push({ fromMs: Number(fromMs), bytes: size, chunks: [] })
    }
    segments.sort((left, right) => left.fromMs - right.fromMs)
    return new Segments(folder, limits, segments)
  }

  /** The start of the oldest segment. */
  get fromMs(): number | undefined {
    return this.#segments[0]?.fromMs
  }

  /**
   * Begins a new segment if one is needed. Call it before the first `append`, so that `fromMs` also
   * covers the time before the first line.
   */
  begin(nowMs: number): void {
    const last = this.#segments.at(-1)
    const { keepMs, maxBytes } = this.#limits
    const isFull =
      !last || last.bytes > maxBytes / SEGMENTS || nowMs - last.fromMs > keepMs / SEGMENTS
    if (isFull && nowMs > (last?.fromMs ?? 0)) {
      this.#segments.push({ fromMs: nowMs, bytes: 0, chunks: [] })
    }
  }

  async append(lines: Buffer, nowMs: number): Promise<void> {
    this.begin(nowMs)
    const segment = this.#segments.at(-1)
    if (!segment) return
    segment.bytes += lines.length
    if (this.#folder === undefined) segment.chunks.push(lines)
    else await appendFile(this.#pathOf(segment), lines, { mode: 0o600 })
    await this.#drop(nowMs)
  }

  /** Reads the segments with lines since a time, one by one. */
  async *since(fromMs: number): AsyncIterable<Buffer> {
    const segments = [...this.#segments]
    for (const [at, segment] of segments.entries()) {
      const next = segments[at + 1]
      if (!next || next.fromMs >= fromMs) yield await this.#read(segment)
    }
  }

  async #read(segment: Segment): Promise<Buffer> {
    if (this.#folder === undefined) return Buffer.concat(segment.chunks)
    // The file is missing if the segment was dropped in the meantime, or has no lines.
    return (await unlessMissing(readFile(this.#pathOf(segment)))) ?? Buffer.alloc(0)
  }

  async #drop(nowMs: number): Promise<void> {
    let bytes = this.#segments.reduce((sum, segment) => sum + segment.bytes, 0)
    for (;;) {
      const [oldest, next] = this.#segments
      if (!oldest || !next) return
      if (bytes <= this.#limits.maxBytes && next.fromMs >= nowMs - this.#limits.keepMs) return
      this.#segments.shift()
      bytes -= oldest.bytes
      if (this.#folder !== undefined) await rm(this.#pathOf(oldest), { force: true })
    }
  }

  #pathOf({ fromMs }: Segment): string {
    return join(this.#folder ?? '', `timeline-${fromMs}.ndjson`)
  }
}
