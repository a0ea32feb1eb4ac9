/**
 * A service with a filter, shared by all its watchers: each event is encoded once.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { zoneAndIdOf, type ChangeEvent, type Removal, type SiteChoice } from '@rollcall/protocol'
import { stepwise, type Clock, type Steps } from '@rollcall/runtime'
import type { Instances, ServiceChanges, ServiceKey } from '../../../operations/index.ts'
import type { InstanceFilter } from '../../shared/requests/instance-filter.ts'
import { presentInstance } from '../../shared/answers/present-instance.ts'
import type { ServiceBodies, ServiceBody } from '../../shared/answers/service-bodies.ts'
import { frame, idLine } from '../../../http/event-stream.ts'
import type { TopicOpening, WatchTopic, TopicFrame, TopicListener } from './topic.ts'
import { TOPIC_BYTES, type TopicMemory } from './topic-memory.ts'
import type { Turns } from './turns.ts'

interface ServiceTopicOptions {
  readonly instances: Instances
  readonly bodies: ServiceBodies
  readonly clock: Clock
  readonly turns: Turns
  readonly key: ServiceKey
  readonly filter: InstanceFilter
  readonly memory: TopicMemory
}

interface SnapshotSource {
  readonly turns: Turns
  read(): ServiceBody | Promise<ServiceBody>
  /** Returns the frames that lead to the current state; undefined if the body is too old for that. */
  framesOf(body: ServiceBody): TopicFrame[] | undefined
}

export class ServiceTopic implements WatchTopic {
  readonly part = 'services'
  readonly #options: ServiceTopicOptions
  readonly #listeners = new Set<TopicListener>()
  /**
   * The instances that match the filter. They are tracked to send a single removal when an instance
   * stops matching.
   */
  #fitting = new Set<string>()
  /** Until `#fitting` is complete, any instance may have matched. */
  #isComplete = false
  /**
   * The choice of sites that the watchers last received. A change of this choice is always sent as
   * an event, whatever the filter.
   */
  #sites: SiteChoice | undefined
  #unsubscribe: (() => void) | undefined
  /**
   * The last snapshot, which is shared by watchers that connect at the same time. It is as large as
   * the service, so it is held only weakly.
   */
  #snapshot: WeakRef<{ readonly body: ServiceBody; readonly frame: TopicFrame }> | undefined
  readonly #setBytes: (bytes: number) => void

  constructor(options: ServiceTopicOptions) {
    this.#options = options
    this.#setBytes = options.memory.counter()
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
      this.#sites = instances.snapshot(key).sites
      this.#look(this.#fitting)
    }
    this.#listeners.add(listener)
    this.#countFitting()
    return () => {
      this.#listeners.delete(listener)
      if (this.isWatched) return
      this.#unsubscribe?.()
      this.#unsubscribe = undefined
      this.#snapshot = undefined
      this.#fitting = new Set()
      this.#isComplete = false
      this.#countFitting()
    }
  }

  snapshot(): TopicOpening {
    const { instances, bodies, turns, key, filter } = this.#options
    return new ServiceOpening(this, {
      turns,
      read: () => bodies.get(instances, key, filter),
      framesOf: (body) => this.#framesOf(body),
    })
  }

  /** Returns the changes that a watcher missed as one event; undefined if the filter excludes all of them. */
  missed(changes: ServiceChanges): TopicOpening | undefined {
    const encoded = this.#missedFrame(changes)
    return encoded && new ServiceOpening(this, [encoded])
  }

  /**
   * Returns the body as a snapshot, followed by the changes since its encoding began. Returns
   * undefined if those changes are no longer known.
   */
  #framesOf(body: ServiceBody): TopicFrame[] | undefined {
    const { instances, key } = this.#options
    const whole = this.#snapshotOf(body)
    // Flush the pending changes now, while the watcher still ignores changes. The frames below
    // already contain them.
    instances.flush(key)
    if ((instances.revisionOf(key) ?? 0) === body.revision) return [whole]
    const resumption = instances.resume(key, body.token)
    if (resumption.kind === 'start_over') return undefined
    const missed = this.#missedFrame(resumption.changes)
    return missed ? [{ ...whole, more: true }, missed] : [whole]
  }

  #snapshotOf(body: ServiceBody): TopicFrame {
    const last = this.#snapshot?.deref()
    if (last?.body === body) return last.frame
    const snapshot = { body, frame: snapshotFrame(body) }
    this.#snapshot = new WeakRef(snapshot)
    return snapshot.frame
  }

  #countFitting(): void {
    this.#setBytes(this.isWatched ? this.#fitting.size * TOPIC_BYTES.ofInstance : 0)
  }

  /**
   * Encodes missed changes, with a removal for every changed instance that does not match the
   * filter now. A superfluous removal is harmless.
   */
  #missedFrame(changes: ServiceChanges): TopicFrame | undefined {
    return this.#changeFrame(changes, () => true)
  }

  #publish(changes: ServiceChanges): void {
    const { instances, key } = this.#options
    const { sites } = instances.snapshot(key)
    const hasNewSites = !isDeepStrictEqual(sites, this.#sites)
    this.#sites = sites
    const wasSeen = (name: string): boolean => this.#fitting.delete(name) || !this.#isComplete
    const encoded = this.#changeFrame(changes, wasSeen, hasNewSites)
    if (!encoded) return
    for (const listener of this.#listeners) listener.change(encoded)
  }

  #changeFrame(
    { revision, changed }: ServiceChanges,
    wasSeen: (name: string) => boolean,
    hasNewSites = false,
  ): TopicFrame | undefined {
    const { instances, filter, key } = this.#options
    const upserted: ChangeEvent['upserted'] = []
    const removed: Removal[] = []
    for (const [entry, reason] of changed) {
      const { zone, id } = entry
      const name = zoneAndIdOf(entry)
      if (entry.isShown() && filter.fits(entry)) {
        upserted.push(presentInstance(entry))
        this.#fitting.add(name)
      } else if (wasSeen(name)) {
        removed.push({ zone, id, reason: entry.isShown() ? 'filtered' : (reason ?? 'hidden') })
      }
    }
    this.#countFitting()
    if (upserted.length + removed.length === 0 && !hasNewSites) return undefined
    const token = instances.token(revision)
    const { service, env } = key
    const { sites } = instances.snapshot(key)
    const event: ChangeEvent = {
      service,
      env,
      revision,
      token,
      ...(sites && { sites }),
      upserted,
      removed,
    }
    return withId([frame('change', event)], token, changed.size)
  }

  #look(fitting: Set<string>): void {
    const { clock, turns } = this.#options
    if (turns.mayGoOn(() => this.#look(fitting))) void stepwise(clock, this.#collect(fitting))
  }

  *#collect(fitting: Set<string>): Steps {
    const { instances, key, filter } = this.#options
    for (const shown of instances.snapshot(key).instances) {
      if (filter.fits(shown)) fitting.add(zoneAndIdOf(shown))
      yield 1
    }
    if (fitting !== this.#fitting) return
    // A watcher may have an instance that was removed before this walk reached it.
    instances.flush(key)
    this.#isComplete = true
    this.#countFitting()
  }
}

function withId(event: readonly Buffer[], token: string, changes: number): TopicFrame {
  const id = idLine(token)
  const eventWithId = Buffer.concat([id, ...event])
  return { event: eventWithId.subarray(id.length), eventWithId, changes }
}

function snapshotFrame({ known, head, json, instancesAt, token }: ServiceBody): TopicFrame {
  const start = `event: snapshot\ndata: {${head},"known":${String(known)},"instances":[`
  return withId([Buffer.from(start), json.subarray(instancesAt), Buffer.from('\n\n')], token, 0)
}

/**
 * Brings one watcher up to date with a service. The opening waits until all its frames are ready,
 * and the stream then sends them without a pause.
 */
class ServiceOpening implements TopicOpening {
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
