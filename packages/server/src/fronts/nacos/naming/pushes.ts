/**
 * Sends subscribers their list. A subscriber is only marked as due, and gets the list that is current
 * when its turn comes, so changes never queue up. The connection repeats a push until it is acknowledged.
 *
 * @module
 */

import { getOrAdd, Slices, type Clock } from '@rollcall/runtime'
import { hasStarted, type Operations } from '../../../operations/index.ts'
import type { Connection } from '../grpc/calls.ts'
import { encodePush, type Push } from '../grpc/messages.ts'
import type { InstanceListQuery, NacosList, NacosLists } from './lists.ts'

export interface PushesOptions {
  readonly lists: NacosLists
  readonly clock: Clock
}

/** One list, with its subscribers. */
export interface SubscribedList {
  readonly id: string
  readonly query: InstanceListQuery
  readonly subscribers: Set<Subscriber>
}

export interface Subscriber {
  readonly topic: SubscribedList
  readonly connection: Connection
  readonly operations: Operations
  /** The content of its last push. A provider that reconnects changes the service, but not the list. */
  sent: Buffer | undefined
}

/**
 * After a reconnect, the Java client ignores the list in the answer to its subscription. At other times,
 * it may overwrite an earlier push with that list. So a push follows when the answer has surely arrived.
 */
const GREET_AFTER_MS = 500
/** The interval of the timer for greetings, and for pushes that wait until the node is complete. */
const LOOK_EVERY_MS = 100
/** A push writes to a socket. */
const STEPS_PER_PUSH = 8
/** A round may encode a list, so the clock is read after each. */
const STEPS_PER_ROUND = 64
const PUSH_START = '"module":"naming","serviceInfo":'

export class Pushes {
  readonly #options: PushesOptions
  /** In the order of their turns. */
  readonly #due = new Map<SubscribedList, Set<Subscriber>>()
  /** The topics whose round waits for a long list or for its next slice. */
  readonly #running = new Set<SubscribedList>()
  /** The monotonic time of each greeting, the earliest first. */
  readonly #greetings = new Map<Subscriber, number>()
  readonly #encoded = new WeakMap<NacosList, Push>()
  /** One for all topics, since many may change in the same turn of the event loop. */
  readonly #slices: Slices
  #isSending = false
  #hasTimer = false

  constructor(options: PushesOptions) {
    this.#options = options
    this.#slices = new Slices(options.clock)
  }

  changed(topic: SubscribedList): void {
    const due = this.#dueOf(topic)
    for (const subscriber of topic.subscribers) due.add(subscriber)
    void this.#send()
  }

  /** Sends a new subscriber its list, even if that does not change. */
  greet(subscriber: Subscriber): void {
    this.#greetings.delete(subscriber)
    this.#greetings.set(subscriber, this.#options.clock.monotonicMs() + GREET_AFTER_MS)
    this.#lookLater()
  }

  forget(subscriber: Subscriber): void {
    const { topic, connection } = subscriber
    const due = this.#due.get(topic)
    if (due?.delete(subscriber) && due.size === 0) this.#due.delete(topic)
    this.#greetings.delete(subscriber)
    connection.forget(topic.id)
  }

  #dueOf(topic: SubscribedList): Set<Subscriber> {
    return getOrAdd(this.#due, topic, () => new Set())
  }

  #lookLater(): void {
    if (this.#hasTimer) return
    const { clock } = this.#options
    const look = (): void => {
      const nowMs = clock.monotonicMs()
      for (const [subscriber, atMs] of this.#greetings) {
        if (atMs > nowMs) break
        this.#greetings.delete(subscriber)
        subscriber.sent = undefined
        this.#dueOf(subscriber.topic).add(subscriber)
      }
      this.#hasTimer = false
      if (this.#greetings.size > 0) this.#lookLater()
      void this.#send()
    }
    this.#hasTimer = true
    clock.after(LOOK_EVERY_MS, look, 'background')
  }

  /** Begins a round for each topic, and waits for none, so that a large one does not delay the others. */
  async #send(): Promise<void> {
    if (this.#isSending) return
    this.#isSending = true
    for (const [topic, due] of this.#due) {
      if (this.#running.has(topic)) continue
      const [first] = due
      if (first && !hasStarted(first.operations.instances)) {
        this.#lookLater()
        break
      }
      this.#due.delete(topic)
      void this.#round(topic, due)
      if (this.#slices.isOver(STEPS_PER_ROUND)) await this.#slices.pause()
    }
    this.#isSending = false
  }

  /** All subscribers share the bytes of one list, unless it changes between two slices. */
  async #round(topic: SubscribedList, due: ReadonlySet<Subscriber>): Promise<void> {
    this.#running.add(topic)
    let list: NacosList | undefined
    for (const subscriber of due) {
      const { operations } = subscriber
      if (!list || list.isPerCaller) {
        const current = this.#options.lists.get(operations, topic.query)
        list = current instanceof Promise ? await current : current
      }
      if (topic.subscribers.has(subscriber)) this.#push(subscriber, list)
      if (!this.#slices.isOver(STEPS_PER_PUSH)) continue
      await this.#slices.pause()
      if (list.revision !== operations.instances.revisionOf(topic.query.service.key))
        list = undefined
    }
    this.#running.delete(topic)
    const next = this.#due.get(topic)
    if (!next) return
    // `#send` may have passed the topic already.
    this.#due.delete(topic)
    this.#due.set(topic, next)
    void this.#send()
  }

  #push(subscriber: Subscriber, list: NacosList): void {
    const isNews = subscriber.sent?.equals(list.content) !== true
    subscriber.sent = list.content
    if (!isNews) return
    const push = getOrAdd(this.#encoded, list, () =>
      encodePush('NotifySubscriberRequest', [PUSH_START, list.content, list.end]),
    )
    subscriber.connection.push(subscriber.topic.id, push)
  }
}
