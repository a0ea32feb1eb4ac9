import { Writable } from 'node:stream'

/** A connection with a client that only reads when the test calls `take`. */
export class SteppedConnection extends Writable {
  /** Everything that the client has read. */
  text = ''
  #waiting: (() => void) | undefined

  constructor() {
    super({ highWaterMark: 256 })
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.text += chunk.toString()
    this.#waiting = done
  }

  /** Finds on every Node.js what only hangs on newer ones. */
  override cork(): void {
    throw new Error('A corked answer may never emit "drain".')
  }

  /** Reads the waiting data. Returns false when there was none. */
  take(): boolean {
    const done = this.#waiting
    this.#waiting = undefined
    done?.()
    return done !== undefined
  }
}
