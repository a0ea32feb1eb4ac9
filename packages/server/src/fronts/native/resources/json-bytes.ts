/**
 * Encodes JSON directly to bytes. `JSON.stringify` builds a string from parts, which is flattened
 * to get its length and copied again to be sent. That creates garbage of three times the size of
 * the answer, and each garbage collection visits every page of the heap.
 *
 * @module
 */

/** The largest buffer that is reused for the next answer. */
const KEPT_BYTES = 1_048_576
const START_BYTES = 65_536
/** The longest encoding of one UTF-16 code unit, which is `\uXXXX`. */
const UNIT_MAX_BYTES = 6
const QUOTES_BYTES = 2

const QUOTE = 0x22
const BACKSLASH = 0x5c
const SPACE = 0x20
const ASCII_LAST = 0x7f

/** Encodes one answer at a time, from `begin` to `take`. */
export class JsonBytes {
  #bytes = Buffer.allocUnsafe(START_BYTES)
  #length = 0

  /** Begins an answer, and discards one that was not taken. */
  begin(): void {
    this.#length = 0
  }

  /** Adds JSON that is already encoded. It must be ASCII. */
  raw(json: string): void {
    this.#reserve(json.length)
    const bytes = this.#bytes
    const from = this.#length
    for (let at = 0; at < json.length; at += 1) bytes[from + at] = json.charCodeAt(at)
    this.#length = from + json.length
  }

  /** Adds a string as JSON. */
  text(value: string): void {
    this.#reserve(value.length)
    if (this.#plain(value)) return
    this.#length += this.#bytes.write(JSON.stringify(value), this.#length)
  }

  /** Returns a copy of the answer. */
  take(): Buffer {
    const taken = Buffer.from(this.#bytes.subarray(0, this.#length))
    if (this.#bytes.length > KEPT_BYTES) this.#bytes = Buffer.allocUnsafe(START_BYTES)
    return taken
  }

  /** Adds a string that needs no escapes. Otherwise returns false and adds nothing. */
  #plain(value: string): boolean {
    const bytes = this.#bytes
    let at = this.#length
    bytes[at] = QUOTE
    for (let unit = 0; unit < value.length; unit += 1) {
      const code = value.charCodeAt(unit)
      if (code < SPACE || code > ASCII_LAST || code === QUOTE || code === BACKSLASH) return false
      at += 1
      bytes[at] = code
    }
    bytes[at + 1] = QUOTE
    this.#length = at + QUOTES_BYTES
    return true
  }

  #reserve(units: number): void {
    const needed = this.#length + units * UNIT_MAX_BYTES + QUOTES_BYTES
    if (needed <= this.#bytes.length) return
    const bytes = Buffer.allocUnsafe(needed * 2)
    bytes.set(this.#bytes.subarray(0, this.#length))
    this.#bytes = bytes
  }
}
