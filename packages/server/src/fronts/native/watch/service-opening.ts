/**
 * Brings one watcher up to date with a service.
 *
 * @module
 */

import type { ServiceBody } from '../../shared/answers/service-bodies.ts'
import type { Opening, WatchTopic, TopicFrame } from './topic.ts'
import type { Turns } from './turns.ts'

export interface SnapshotSource {
  readonly turns: Turns
  read(): ServiceBody | Promise<ServiceBody>
  /** Returns the frames that lead to the current state; undefined if the body is too old for that. */
  framesOf(body: ServiceBody): TopicFrame[] | undefined
}

/** Waits until it has all its frames, which the stream then sends without a pause. */
export class ServiceOpening implements Opening {
  readonly isLong = false
  readonly topic: WatchTopic
  readonly #source: SnapshotSource | undefined
  #body: ServiceBody | Promise<ServiceBody> | undefined
  #frames: TopicFrame[] | undefined

  constructor(topic: WatchTopic, content: SnapshotSource | TopicFrame[]) {
    this.topic = topic
    if (Array.isArray(content)) this.#frames = content
    else this.#source = content
  }

  get needsChanges(): boolean {
    return this.#frames?.length === 0
  }

  mayGoOn(then: () => void): boolean {
    const source = this.#source
    if (!source) return true
    while (!this.#frames) {
      if (this.#body instanceof Promise || !source.turns.mayGoOn(then)) return false
      this.#body ??= source.read()
      if (this.#body instanceof Promise) void this.#await(this.#body, then)
      else {
        this.#frames = source.framesOf(this.#body)
        this.#body = undefined
      }
    }
    return true
  }

  next(): TopicFrame | undefined {
    return this.#frames?.shift()
  }

  async #await(body: Promise<ServiceBody>, then: () => void): Promise<void> {
    this.#body = await body
    then()
  }
}
