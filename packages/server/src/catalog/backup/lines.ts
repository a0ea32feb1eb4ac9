import { LINE_FEED } from '../engine/json-value.ts'
import { invalidBackup, LINE_MAX_BYTES } from './format.ts'

/** Splits bytes into lines, and keeps one line in memory at most. */
export class Lines {
  #held: Uint8Array[] = []
  #heldBytes = 0
  #count = 0

  /** The number of complete lines. */
  get count(): number {
    return this.#count
  }

  /** Returns the lines that end in this chunk. Throws `invalid_backup` if a line is too long. */
  *cut(chunk: Uint8Array): Generator<Buffer, void, undefined> {
    let from = 0
    for (;;) {
      const end = chunk.indexOf(LINE_FEED, from)
      const part = chunk.subarray(from, end < 0 ? chunk.length : end)
      this.#buffer(part)
      if (end < 0) return
      yield this.#take()
      from = end + 1
    }
  }

  /** Returns the last line if it has no line ending. */
  rest(): Buffer | undefined {
    return this.#heldBytes > 0 ? this.#take() : undefined
  }

  #buffer(part: Uint8Array): void {
    if (part.length === 0) return
    this.#held.push(part)
    this.#heldBytes += part.length
    if (this.#heldBytes <= LINE_MAX_BYTES) return
    const message = `it is longer than ${LINE_MAX_BYTES} bytes, the limit for a line.`
    throw invalidBackup(this.#count + 1, 'line_too_long', message)
  }

  #take(): Buffer {
    const [only] = this.#held
    const line =
      this.#held.length === 1 && only
        ? Buffer.from(only.buffer, only.byteOffset, only.length)
        : Buffer.concat(this.#held)
    this.#held = []
    this.#heldBytes = 0
    this.#count += 1
    return line
  }
}
