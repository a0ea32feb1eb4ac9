/**
 * Pushes instance lists to subscribers. A change only marks a subscriber as due, and the subscriber
 * gets the list that is current when its turn comes, so changes never queue up. The connection
 * repeats a push until it is acknowledged.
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
  /**
   * The content of the subscriber's last push, which is used to skip duplicates. A provider that
   * reconnects changes the service, but not the list.
   */
  sent: Buffer | undefined
}

/**
 * The delay of the greeting, which is the first push after a subscription. After a reconnect, the
 * Java client ignores the list in the answer to its subscription. At other times, it may overwrite
 * an earlier push with that list. So the greeting follows once the answer has surely arrived.
 */
const GREET_AFTER_MS = 500
/** The interval of the timer for greetings, and for pushes that wait until the node is complete. */
const LOOK_EVERY_MS = 100
/** The steps that one push, which is a socket write, counts as in a time slice. */
const STEPS_PER_PUSH = 8
/**
 * The steps that one round counts as. A round may encode a list, so the clock is read after each
 * round.
 */
const STEPS_PER_ROUND = 64
const PUSH_START = '"module":"naming","serviceInfo":'

export class Pushes {
  readonly #options: PushesOptions
  /** The subscribers that are due a push, by topic, in the order in which the topics are served. */
  readonly #due = new Map<SubscribedList, Set<Subscriber>>()
  /**
   * The topics whose round is waiting for a long list to be encoded, or for its next time slice.
   */
  readonly #running = new Set<SubscribedList>()
  /** The monotonic time at which each greeting is due, earliest first. */
  readonly #greetings = new Map<Subscriber, number>()
  readonly #encoded = new WeakMap<NacosList, Push>()
  /**
   * All topics share these time slices, since many topics may change in the same turn of the event
   * loop.
   */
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

  /** Schedules a push of the list to a new subscriber, even if the list does not change. */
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

  /**
   * Starts a round for each due topic without awaiting it, so that a large round does not delay the
   * others.
   */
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

  /**
   * Pushes a topic's list to its due subscribers. They all share the same bytes, unless the list
   * changes between two time slices.
   */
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
    // Move the topic to the end of the queue, since `#send` may have passed it already.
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
