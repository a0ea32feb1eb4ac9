import { open } from 'node:fs/promises'
import { getOrAdd } from '@rollcall/runtime'
import { WIDTH, type Range } from './chart.ts'
import { isWholeLine, type DayLine } from './day-lines.ts'

/**
 * Blocks of the sums of consecutive steps. The key is the number of the block's first step divided
 * by `BLOCK_STEPS`.
 */
type Blocks = Map<number, number[]>

/** Parsing this much takes a few milliseconds. A longer line is skipped. */
const CHUNK_BYTES = 128 * 1_024
/**
 * This many bytes before the offset are read again, to notice that the file was truncated or
 * replaced.
 */
const OVERLAP_BYTES = 4_096
const BLOCK_STEPS = 12
const NEWLINE = 10

/** The sums of one application in the part of a day file that has been read. */
export class FileSums {
  /** The sums of each resource. Lost seconds are stored under the key undefined. */
  readonly resources = new Map<DayLine['resource'], Blocks>()
  /** The number of blocks. A block takes about 600 bytes. */
  size = 0
  /** The bytes that have been read. */
  offset = 0
  readonly #stepMs: number
  #overlap = Buffer.alloc(0)

  constructor(stepMs: number) {
    this.#stepMs = stepMs
  }

  /**
   * Yields the new lines in chunks. If the lines that were already read have changed, it clears the
   * sums and starts again.
   */
  async *newText(path: string): AsyncGenerator<string> {
    const file = await open(path)
    try {
      const buffer = Buffer.allocUnsafe(CHUNK_BYTES)
      for (let isFull = true; isFull;) {
        const known = this.#overlap.length
        const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, this.offset - known)
        const bytes = buffer.subarray(0, bytesRead)
        if (!bytes.subarray(0, known).equals(this.#overlap)) {
          this.#clear()
          continue
        }
        isFull = bytesRead === CHUNK_BYTES
        let end = Math.max(bytes.lastIndexOf(NEWLINE) + 1, known)
        if (isFull ? end === known : isWholeLine(bytes.toString('utf8', end))) end = bytesRead
        this.offset += end - known
        this.#overlap = Buffer.from(bytes.subarray(Math.max(end - OVERLAP_BYTES, 0), end))
        yield bytes.toString('utf8', known, end)
      }
    } finally {
      await file.close()
    }
  }

  add(resource: DayLine['resource'], { atMs, counts }: DayLine): void {
    const step = Math.floor(atMs / this.#stepMs)
    const index = Math.floor(step / BLOCK_STEPS)
    const blocks = getOrAdd(this.resources, resource, () => new Map())
    let block = blocks.get(index)
    if (!block) {
      blocks.set(index, (block = Array.from({ length: BLOCK_STEPS * WIDTH }, () => 0)))
      this.size += 1
    }
    let at = (step % BLOCK_STEPS) * WIDTH
    for (const count of counts) {
      block[at] = (block[at] ?? 0) + count
      at += 1
    }
  }

  /** Adds the steps of a resource to the row of a range. Returns its passed and blocked calls. */
  addTo(row: Float64Array, resource: DayLine['resource'], { from }: Range): number {
    let calls = 0
    for (const [index, block] of this.resources.get(resource) ?? []) {
      const start = (index * BLOCK_STEPS - from / this.#stepMs) * WIDTH
      const end = Math.min(block.length, row.length - start)
      for (let at = Math.max(-start, 0); at < end; at++) {
        const count = block[at] ?? 0
        row[start + at] = (row[start + at] ?? 0) + count
        if (at % WIDTH < 2) calls += count
      }
    }
    return calls
  }

  dropBefore(resource: DayLine['resource'], fromMs: number): void {
    const first = Math.floor(fromMs / this.#stepMs / BLOCK_STEPS)
    const blocks = this.resources.get(resource)
    for (const index of blocks?.keys() ?? []) {
      if (index < first && blocks?.delete(index)) this.size -= 1
    }
    if (blocks?.size === 0) this.resources.delete(resource)
  }

  #clear(): void {
    this.resources.clear()
    this.size = 0
    this.offset = 0
    this.#overlap = Buffer.alloc(0)
  }
}
