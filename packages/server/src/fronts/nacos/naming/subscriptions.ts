/**
 * Tracks which connections have subscribed to which lists.
 *
 * The listener resets a connection whose token expires or whose rights change, so the right to read
 * is checked only when a subscription begins.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol'
import { ConnectionWatchers, type Waiters } from '../../../http/waiters.ts'
import { serviceKeyText, type Operations } from '../../../operations/index.ts'
import { lookUpsOfCall } from '../consumers.ts'
import type { Connection, GrpcRequest } from '../grpc/calls.ts'
import type { InstanceListQuery } from './lists.ts'
import { Pushes, type PushesOptions, type Subscriber, type SubscribedList } from './pushes.ts'

export interface SubscriptionsOptions extends PushesOptions {
  readonly waiters: Pick<Waiters, 'enter' | 'memory'>
}

interface Subscription extends Subscriber {
  readonly topic: FollowedTopic
  /** Disposing it ends the subscription's entry in the list of consumers. */
  readonly use: Disposable
}

interface FollowedTopic extends SubscribedList {
  readonly unsubscribe: () => void
}

interface OfConnection {
  readonly byTopic: Map<string, Subscription>
  readonly watchers: ConnectionWatchers
}

const SUBSCRIPTIONS_MAX = 10_000

export class Subscriptions {
  readonly #waiters: SubscriptionsOptions['waiters']
  readonly #pushes: Pushes
  readonly #topics = new Map<string, FollowedTopic>()
  readonly #connections = new Map<Connection, OfConnection>()

  constructor(options: SubscriptionsOptions) {
    this.#waiters = options.waiters
    this.#pushes = new Pushes(options)
  }

  /**
   * Subscribes a connection to a list. Idempotent. Throws `forbidden`, `unauthenticated`,
   * `too_many_watchers`, `limit_exceeded`.
   */
  add(request: GrpcRequest, query: InstanceListQuery): void {
    const { connection, operations } = request
    const { key } = query.service
    // This call checks the right to read. If the topic exists already, nothing else would check it.
    operations.instances.revisionOf(key)
    if (!connection.isOpen) return
    const own = this.#connections.get(connection) ?? this.#follow(connection)
    const id = idOf(query)
    let subscription = own.byTopic.get(id)
    if (!subscription) {
      checkLimit('subscriptions of one connection', SUBSCRIPTIONS_MAX, own.byTopic.size + 1)
      own.watchers.growTo(own.byTopic.size + 1, operations)
      const topic = this.#topics.get(id) ?? this.#open(query, operations)
      const use = lookUpsOfCall(request).watch({ services: [key] })
      subscription = { connection, operations, topic, use, sent: undefined }
      own.byTopic.set(id, subscription)
      topic.subscribers.add(subscription)
    }
    this.#pushes.greet(subscription)
  }

  remove(connection: Connection, query: InstanceListQuery): void {
    const own = this.#connections.get(connection)
    const subscription = own?.byTopic.get(idOf(query))
    if (own && subscription) this.#end(own, subscription)
  }

  #follow(connection: Connection): OfConnection {
    const watchers = new ConnectionWatchers(this.#waiters, 'services', connection)
    const own: OfConnection = { byTopic: new Map(), watchers }
    this.#connections.set(connection, own)
    connection.onClose(() => {
      this.#connections.delete(connection)
      for (const subscription of own.byTopic.values()) this.#end(own, subscription)
    })
    return own
  }

  #open(query: InstanceListQuery, { instances }: Operations): FollowedTopic {
    const topic: FollowedTopic = {
      id: idOf(query),
      query,
      subscribers: new Set(),
      unsubscribe: instances.subscribe(query.service.key, () => {
        this.#pushes.changed(topic)
      }),
    }
    this.#topics.set(topic.id, topic)
    return topic
  }

  #end({ byTopic, watchers }: OfConnection, subscription: Subscription): void {
    const { topic, use } = subscription
    byTopic.delete(topic.id)
    topic.subscribers.delete(subscription)
    this.#pushes.forget(subscription)
    use[Symbol.dispose]()
    watchers.shrinkTo(byTopic.size)
    if (topic.subscribers.size > 0) return
    topic.unsubscribe()
    this.#topics.delete(topic.id)
  }
}

/** Returns the id of a topic. The stored key is enough, since it has only one spelling in Nacos. */
function idOf({ service, clusters }: InstanceListQuery): string {
  return `list ${serviceKeyText(service.key)} ${clusters}`
}
