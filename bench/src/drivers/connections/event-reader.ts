/**
 * Reads server-sent events from an HTTP/1.1 answer in chunks.
 *
 * @module
 */

const HEAD_END = '\r\n\r\n'
const LINE_END = '\r\n'

export class EventReader {
  readonly #onEvent: (event: string) => void
  #hasHead = false
  #unread = ''
  /** The start of the next event. */
  #begun = ''

  /** `onEvent` gets the lines of each event. */
  constructor(onEvent: (event: string) => void) {
    this.#onEvent = onEvent
  }

  /** Processes the bytes of the socket. Throws if the server refuses or ends the stream. */
  feed(bytes: Buffer): void {
    this.#unread += bytes.toString('latin1')
    if (!this.#hasHead) this.#readHead()
    while (this.#hasHead) {
      const chunk = this.#nextChunk()
      if (chunk === undefined) return
      const events = (this.#begun + chunk).split('\n\n')
      this.#begun = events.pop() ?? ''
      for (const event of events) this.#onEvent(event)
    }
  }

  #readHead(): void {
    const end = this.#unread.indexOf(HEAD_END)
    if (end < 0) return
    if (!this.#unread.startsWith('HTTP/1.1 200')) throw new Error(`No stream: ${this.#unread}`)
    this.#hasHead = true
    this.#unread = this.#unread.slice(end + HEAD_END.length)
  }

  #nextChunk(): string | undefined {
    const sizeEnd = this.#unread.indexOf(LINE_END)
    if (sizeEnd < 0) return undefined
    const size = Number.parseInt(this.#unread.slice(0, sizeEnd), 16)
    if (size === 0) throw new Error('The server has ended the stream.')
    const start = sizeEnd + LINE_END.length
    const next = start + size + LINE_END.length
    if (this.#unread.length < next) return undefined
    const chunk = this.#unread.slice(start, start + size)
    this.#unread = this.#unread.slice(next)
    return chunk
  }
}
