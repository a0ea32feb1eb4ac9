/**
 * A service with a filter, shared by all its watchers: each event is encoded once.
 *
 * @module
 */

import type { ChangeEvent, Removal } from '@rollcall/protocol'
import type { Changed, Instances, ServiceChanges, ServiceKey } from '../../../operations/index.ts'
import type { InstanceFilter } from '../../shared/instance-filter.ts'
import { presentInstance } from '../../shared/present-instance.ts'
import type { ServiceBodies, ServiceBody } from '../../shared/service-bodies.ts'
import { frame, frameOf, idLine } from '../../../http/event-stream.ts'
import type { Opening, Topic, TopicFrame, TopicListener } from './topic.ts'

export interface ServiceTopicOptions {
  readonly instances: Instances
  readonly bodies: ServiceBodies
  readonly key: ServiceKey
  readonly filter: InstanceFilter
}

export class ServiceTopic implements Topic {
  readonly part = 'services'
  readonly #options: ServiceTopicOptions
  readonly #listeners = new Set<TopicListener>()
  /** The instances that match the filter, to send one removal when an instance no longer does. */
  #fitting = new Set<string>()
  #unsubscribe: (() => void) | undefined
  #snapshot: { readonly body: ServiceBody; readonly frame: TopicFrame } | undefined

  constructor(options: ServiceTopicOptions) {
    this.#options = options
  }

  get key(): ServiceKey {
    return this.#options.key
  }

  get isWatched(): boolean {
    return this.#listeners.size > 0
  }

  subscribe(listener: TopicListener): () => void {
    const { instances, key } = this.#options
    if (this.#unsubscribe) instances.flush(key)
    else {
      this.#unsubscribe = instances.subscribe(key, (changes) => {
        this.#publish(changes)
      })
      this.#look()
    }
    this.#listeners.add(listener)
    return () => {
      this.#listeners.delete(listener)
      if (this.isWatched) return
      this.#unsubscribe?.()
      this.#unsubscribe = undefined
      this.#snapshot = undefined
    }
  }

  snapshot(): Opening {
    return new OneFrame(this, () => this.#whole())
  }

  /** Returns the changes that a watcher missed as one event; undefined if the filter excludes all of them. */
  missed({ revision, changed }: ServiceChanges): Opening | undefined {
    // Send removals for all instances that do not match now: a superfluous removal is harmless.
    const encoded = this.#changeFrame(revision, changed, () => true)
    return encoded && new OneFrame(this, () => encoded)
  }

  #whole(): TopicFrame {
    const { instances, bodies, key, filter } = this.#options
    const body = bodies.get(instances, key, filter)
    if (this.#snapshot?.body !== body) {
      this.#snapshot = { body, frame: withId(snapshotEvent(body), body.token, 0) }
    }
    return this.#snapshot.frame
  }

  #publish({ revision, changed }: ServiceChanges): void {
    const encoded = this.#changeFrame(revision, changed, (name) => this.#fitting.delete(name))
    if (!encoded) return
    for (const listener of this.#listeners) listener.change(encoded)
  }

  #changeFrame(
    revision: number,
    changed: Changed,
    wasSeen: (name: string) => boolean,
  ): TopicFrame | undefined {
    const { instances, filter, key } = this.#options
    const upserted: ChangeEvent['upserted'] = []
    const removed: Removal[] = []
    for (const [entry, reason] of changed) {
      const { zone, id } = entry
      const name = `${zone} ${id}`
      if (entry.isShown() && filter.fits(entry)) {
        upserted.push(presentInstance(entry))
        this.#fitting.add(name)
      } else if (wasSeen(name)) {
        removed.push({ zone, id, reason: entry.isShown() ? 'filtered' : (reason ?? 'hidden') })
      }
    }
    if (upserted.length + removed.length === 0) return undefined
    const token = instances.token(revision)
    const { service, env } = key
    const event: ChangeEvent = { service, env, revision, token, upserted, removed }
    return withId(frame('change', event), token, changed.size)
  }

  #look(): void {
    const { instances, key, filter } = this.#options
    this.#fitting = new Set()
    for (const shown of instances.snapshot(key).instances) {
      if (filter.fits(shown)) this.#fitting.add(`${shown.zone} ${shown.id}`)
    }
  }
}

/** An opening with a single frame, created on demand. */
class OneFrame implements Opening {
  readonly isLong = false
  readonly topic: Topic
  readonly #make: () => TopicFrame
  #isTold = false

  constructor(topic: Topic, make: () => TopicFrame) {
    this.topic = topic
    this.#make = make
  }

  get needsChanges(): boolean {
    return this.#isTold
  }

  mayGoOn(): boolean {
    return true
  }

  next(): TopicFrame | undefined {
    if (this.#isTold) return undefined
    this.#isTold = true
    return this.#make()
  }
}

function withId(event: Buffer, token: string, changes: number): TopicFrame {
  return { event, eventWithId: Buffer.concat([idLine(token), event]), changes }
}

function snapshotEvent({ known, head, json, instancesAt }: ServiceBody): Buffer {
  const instances = json.subarray(instancesAt).toString()
  return frameOf('snapshot', `{${head},"known":${String(known)},"instances":[${instances}`)
}
