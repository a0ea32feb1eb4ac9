/**
 * One direction of a connection through the TCP proxy.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { systemClock } from '../index.ts'

/** A lane with a limited bandwidth stops reading while it holds the data for this much time. */
const BUFFER_MS = 50

/** The state of the proxy that a lane uses. */
export interface Cable {
  readonly isCut: boolean
  readonly delayMs: number
  readonly bytesPerSecond: number
}

interface Ends {
  readonly from: Socket
  readonly to: Socket
  /** Decides for each piece of data whether it is lost. */
  readonly drops: () => boolean
}

/** Data, a closed sending side (`end`), or a closed connection (`gone`). */
type Item = Buffer | 'end' | 'gone'

/** Forwards data from one socket to another, in order, with the faults of the proxy. */
export class TcpLane {
  readonly #cable: Cable
  readonly #from: Socket
  readonly #to: Socket
  readonly #onDone: () => void
  readonly #queue: { readonly item: Item; readonly dueMs: number }[] = []
  #isTimed = false
  /** When the bandwidth will have sufficed for all data that was read so far. */
  #sentAtMs = 0

  /** Starts to read. Calls `onDone` when all data was forwarded and no more can arrive. */
  constructor(cable: Cable, { from, to, drops }: Ends, onDone: () => void) {
    this.#cable = cable
    this.#from = from
    this.#to = to
    this.#onDone = onDone
    from.on('data', (chunk) => {
      if (!drops()) this.#add(chunk)
    })
    from.once('end', () => {
      this.#add('end')
    })
    from.once('close', () => {
      this.#add('gone')
    })
    to.on('drain', () => {
      this.look()
    })
    this.look()
  }

  /** Forwards what the proxy allows. Call this after each change of its state. */
  look(): void {
    this.#carry()
    const isFull = this.#sentAtMs > systemClock.monotonicMs() + BUFFER_MS
    if (isFull || this.#cable.isCut || this.#to.writableNeedDrain) this.#from.pause()
    else this.#from.resume()
  }

  #add(item: Item): void {
    const { bytesPerSecond, delayMs } = this.#cable
    const takesMs = typeof item === 'string' ? 0 : (1_000 * item.length) / bytesPerSecond
    this.#sentAtMs = Math.max(this.#sentAtMs, systemClock.monotonicMs()) + takesMs
    this.#queue.push({ item, dueMs: this.#sentAtMs + delayMs })
    this.look()
  }

  #carry(): void {
    for (let [first] = this.#queue; first && !this.#cable.isCut; [first] = this.#queue) {
      const leftMs = first.dueMs - systemClock.monotonicMs()
      if (leftMs > 0) {
        this.#lookAfter(leftMs)
        return
      }
      this.#queue.shift()
      this.#deliver(first.item)
    }
  }

  #deliver(item: Item): void {
    if (item === 'gone') {
      this.#to.destroySoon()
      this.#onDone()
    } else if (item === 'end') this.#to.end()
    else if (this.#to.writable) {
      this.#to.write(item)
    }
  }

  #lookAfter(ms: number): void {
    if (this.#isTimed) return
    this.#isTimed = true
    systemClock.after(ms, () => {
      this.#isTimed = false
      this.look()
    })
  }
}
