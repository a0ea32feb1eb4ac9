/**
 * Counts a text in a stream without keeping the stream.
 *
 * @module
 */

export class Occurrences {
  count = 0
  readonly #text: Buffer
  /** The last bytes, with which the text may begin. */
  #tail: Buffer = Buffer.alloc(0)

  constructor(text: string) {
    this.#text = Buffer.from(text)
  }

  feed(chunk: Buffer): void {
    const bytes = Buffer.concat([this.#tail, chunk])
    for (let at = bytes.indexOf(this.#text); at >= 0; at = bytes.indexOf(this.#text, at + 1)) {
      this.count += 1
    }
    this.#tail = bytes.subarray(Math.max(0, bytes.length - this.#text.length + 1))
  }
}
