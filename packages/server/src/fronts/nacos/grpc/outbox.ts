/**
 * Holds the unacknowledged pushes of one connection. It keeps at most one entry for each subject,
 * so its size depends neither on the number of changes nor on the speed of the client.
 *
 * @module
 */

import type { Metrics } from '../../../telemetry/index.ts'
import type { GrpcChannel } from './channel.ts'
import type { Push } from './messages.ts'

/** An unacknowledged push is repeated with exponential backoff between these two waits. */
const FIRST_WAIT_TICKS = 3
const LONGEST_WAIT_TICKS = 24

interface Entry {
  readonly subject: string
  newest: Push
  /** The push that awaits its acknowledgement. */
  sent: Push | undefined
  waitTicks: number
  leftTicks: number
}

export class Outbox {
  readonly #channel: Pick<GrpcChannel, 'requestRoom' | 'send'>
  readonly #metrics: Metrics['nacosPushes']
  readonly #bySubject = new Map<string, Entry>()
  /** The entries by the id of their `sent` push. */
  readonly #byId = new Map<string, Entry>()
  /** The entries that wait for room in the channel, in the order in which they will be sent. */
  readonly #due = new Set<Entry>()

  constructor(channel: Pick<GrpcChannel, 'requestRoom' | 'send'>, metrics: Metrics['nacosPushes']) {
    this.#channel = channel
    this.#metrics = metrics
  }

  add(subject: string, newest: Push): void {
    const known = this.#bySubject.get(subject)
    if (known) {
      known.newest = newest
      return
    }
    const entry = { subject, newest, sent: undefined, waitTicks: FIRST_WAIT_TICKS, leftTicks: 0 }
    this.#bySubject.set(subject, entry)
    this.#offer(entry)
  }

  forget(subject: string): void {
    const entry = this.#bySubject.get(subject)
    if (!entry) return
    this.#bySubject.delete(subject)
    this.#due.delete(entry)
    if (entry.sent) this.#byId.delete(entry.sent.id)
  }

  acknowledge(id: string): void {
    const entry = this.#byId.get(id)
    if (!entry) return
    this.forget(entry.subject)
    if (entry.newest !== entry.sent) this.add(entry.subject, entry.newest)
  }

  /** Sends what has waited for the channel. */
  flush(): void {
    for (const entry of this.#due) {
      if (!this.#channel.requestRoom()) return
      this.#due.delete(entry)
      this.#send(entry)
    }
  }

  /** Repeats the pushes whose wait has ended. */
  tick(): void {
    for (const entry of this.#bySubject.values()) {
      if (this.#due.has(entry) || (entry.leftTicks -= 1) > 0) continue
      entry.waitTicks = Math.min(entry.waitTicks * 2, LONGEST_WAIT_TICKS)
      this.#offer(entry)
    }
  }

  #offer(entry: Entry): void {
    if (this.#channel.requestRoom()) this.#send(entry)
    else this.#due.add(entry)
  }

  #send(entry: Entry): void {
    const { sent, newest } = entry
    if (sent) this.#byId.delete(sent.id)
    this.#metrics[sent ? 'repeated' : 'sent'].inc()
    entry.sent = newest
    entry.leftTicks = entry.waitTicks
    this.#byId.set(newest.id, entry)
    this.#channel.send(newest.bytes)
  }
}
