/**
 * Tells connections that a configuration has changed. A notice has no content: the client then
 * queries the configuration, so it always gets the latest version.
 *
 * @module
 */

import { Slices, type Clock } from '@rollcall/runtime'
import type { Catalog } from '../../../operations/index.ts'
import type { Connection } from '../grpc/calls.ts'
import { encodePush, type Push } from '../grpc/messages.ts'
import type { ConfigName } from './configs.ts'
import type { Copy } from './copies.ts'

/** The listeners of one spelling of a configuration. */
interface Topic {
  readonly subject: string
  readonly copy: Copy
  readonly connections: Set<Connection>
  readonly ends: readonly (() => void)[]
  /** The MD5 at the last notice; undefined if the listeners need a notice whatever the MD5 is now. */
  md5: string | undefined
}

/** The steps that one push, which is a socket write, counts as in a time slice. */
const STEPS_PER_PUSH = 8

export function subjectOf({ tenant, group, dataId }: ConfigName): string {
  return `config\n${tenant}\n${group}\n${dataId}`
}

export function noticeOf(name: ConfigName): Push {
  return encodePush('ConfigChangeNotifyRequest', { ...name, module: 'config' })
}

/**
 * Sends notices to callers that have the same rights. It subscribes only to configurations that
 * have a listener.
 */
export class Notices {
  readonly #catalog: Catalog
  readonly #clock: Clock
  readonly #topics = new Map<string, Topic>()
  /** The topics that are waiting to be checked for a change, in order. */
  readonly #due = new Set<Topic>()
  #isSending = false

  constructor(catalog: Catalog, clock: Clock) {
    this.#catalog = catalog
    this.#clock = clock
  }

  /** Returns a function that removes the listener. */
  add(connection: Connection, copy: Copy): () => void {
    const subject = subjectOf(copy.name)
    const topic = this.#topics.get(subject) ?? this.#open(subject, copy)
    topic.connections.add(connection)
    return () => {
      topic.connections.delete(connection)
      connection.forget(topic.subject)
      if (topic.connections.size > 0) return
      for (const end of topic.ends) end()
      this.#topics.delete(topic.subject)
      this.#due.delete(topic)
    }
  }

  #open(subject: string, copy: Copy): Topic {
    const { kv, keyTexts } = this.#catalog
    const ends = [
      keyTexts.subscribe(copy.key, () => {
        // Always send a notice: a client may have read a value that is changed back before the
        // notice is sent.
        topic.md5 = undefined
        this.#schedule(topic)
      }),
      kv.onRestart(() => {
        if (this.#due.has(topic)) topic.md5 = undefined
        this.#schedule(topic)
      }),
    ]
    const topic: Topic = { subject, copy, connections: new Set(), ends, md5: this.#md5Of(copy) }
    this.#topics.set(subject, topic)
    return topic
  }

  #schedule(topic: Topic): void {
    this.#due.add(topic)
    if (this.#isSending) return
    this.#isSending = true
    // Defer sending, since the view is still applying the change.
    queueMicrotask(() => void this.#send())
  }

  async #send(): Promise<void> {
    const slices = new Slices(this.#clock)
    for (const topic of this.#due) {
      this.#due.delete(topic)
      const md5 = this.#md5Of(topic.copy)
      const connections = md5 === topic.md5 ? [] : topic.connections
      topic.md5 = md5
      const push = noticeOf(topic.copy.name)
      for (const connection of connections) {
        connection.push(topic.subject, push)
        if (slices.isOver(STEPS_PER_PUSH)) await slices.pause()
      }
      if (slices.isOver(STEPS_PER_PUSH)) await slices.pause()
    }
    this.#isSending = false
  }

  #md5Of({ key }: Copy): string {
    return this.#catalog.keyTexts.get(key)?.md5 ?? ''
  }
}
