/**
 * The state of a registrar: the desired registrations, and what a server has confirmed. No I/O and no
 * clock: the registrar reports events and asks which requests to send.
 *
 * An entry is *pending* (to be registered or cancelled) or *confirmed*. Sessions follow three
 * rules: all entries of a process start with the same session; if the first register is rejected as
 * superseded, it is retried once with a greater session; after its own cancel, an entry gets a
 * greater session.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import type {
  DiscoveryAges,
  HeartbeatItem,
  Instance,
  InstanceRef,
  RegisterBody,
  RegistryError,
} from '@rollcall/protocol'
import { defined, type InstanceAt } from '../http/paths.ts'

/**
 * The range of the random offset in a session. Without the offset, two processes that derive their
 * sessions from the same time or the same rival would get equal sessions, and a node would treat
 * them as one process.
 */
export const SESSION_SPREAD_MS = 250

/** A desired registration. The registrar adds the session. */
export interface Registration extends InstanceAt {
  readonly body: Omit<RegisterBody, 'session' | 'discovery'>
  /** For agents. Called for each request, since a registration may be repeated much later. */
  readonly discovery?: () => DiscoveryAges
}

/** The content of an instance. */
export type Body = Registration['body']

/** An instance that a server may have, with the session that cancels it. */
export interface PendingCancel extends InstanceAt {
  readonly session: number
}

/** A registration and its state. Only `RegistrarState` modifies it. */
export interface TrackedRegistration {
  readonly key: string
  registration: Registration
  session: number
  task: 'register' | 'cancel' | 'none'
  /**
   * The instance in the last response. Undefined until the first response after the entry is added,
   * or is put again after a cancel.
   */
  confirmed: Instance | undefined
  /** A register was sent, so a server may have the instance even without a response. */
  attempted: boolean
  cancelSent: boolean
  sessionRaised: boolean
  /** The earliest time of the next attempt, monotonic. */
  notBeforeMs: number
}

export class RegistrarState {
  readonly #entries = new Map<string, TrackedRegistration>()
  readonly #pending = new Set<TrackedRegistration>()
  #session: number

  constructor(session: number) {
    this.#session = session
  }

  get pending(): ReadonlySet<TrackedRegistration> {
    return this.#pending
  }

  get uncancelled(): readonly PendingCancel[] {
    const attempted = [...this.#entries.values()].filter((entry) => entry.attempted)
    return attempted.map((entry) => ({ ...this.at(entry), session: entry.session }))
  }

  get(at: InstanceAt): TrackedRegistration | undefined {
    return this.#entries.get(instanceKey(at))
  }

  isPending(entry: TrackedRegistration): boolean {
    return this.#pending.has(entry)
  }

  /** Plans a register. Returns false if nothing has changed. */
  put(registration: Registration): boolean {
    const key = instanceKey(registration)
    const known = this.#entries.get(key)
    if (!known) {
      this.#add(key, registration)
      return true
    }
    const same = isDeepStrictEqual(known.registration, registration)
    if (same && known.task !== 'cancel') return false
    known.registration = registration
    if (known.cancelSent) this.#revive(known)
    known.notBeforeMs = 0
    this.#plan(known, 'register')
    return true
  }

  /** Plans a cancel. Returns false if nothing has changed. */
  remove(at: InstanceAt): boolean {
    const entry = this.#entries.get(instanceKey(at))
    if (!entry || entry.task === 'cancel') return false
    if (!entry.attempted) {
      this.drop(entry)
      return true
    }
    entry.notBeforeMs = 0
    this.#plan(entry, 'cancel')
    return true
  }

  /** Plans the cancel of every instance that a server may have, and drops the others. */
  removeAll(): readonly TrackedRegistration[] {
    for (const { registration } of this.#entries.values()) this.remove(registration)
    return [...this.#pending]
  }

  /** Returns the entries that are due for this task. */
  due(task: 'register' | 'cancel', nowMs: number): readonly TrackedRegistration[] {
    return [...this.#pending].filter((entry) => entry.task === task && entry.notBeforeMs <= nowMs)
  }

  /** Returns the time of the next attempt; undefined if nothing is pending. */
  nextDueMs(): number | undefined {
    let next: number | undefined
    for (const { notBeforeMs } of this.#pending) next = Math.min(next ?? notBeforeMs, notBeforeMs)
    return next
  }

  /**
   * Returns the instance's location. Keeps the env and zone of the first response, because the
   * defaults of another node may differ.
   */
  at({ registration, confirmed }: TrackedRegistration): InstanceAt {
    const at = confirmed ?? registration
    return { service: at.service, id: at.id, ...defined(at) }
  }

  /** Call this before a register is sent. */
  registering(entry: TrackedRegistration): void {
    entry.attempted = true
  }

  /** Call this when `sent` is confirmed. Content that was put later stays pending. */
  registered(entry: TrackedRegistration, sent: Registration, instance: Instance): void {
    entry.confirmed = instance
    if (entry.task === 'register' && entry.registration === sent) this.#plan(entry, 'none')
  }

  /**
   * Raises the session once if the first register was superseded, or if a node has cancelled this
   * session as a duplicate and would now accept the instance again. Returns whether it did. `spread`
   * is a random number from 0 to 1.
   */
  raiseSession(entry: TrackedRegistration, { details }: RegistryError, spread = 0): boolean {
    const { session } = details
    const isFirst = !entry.confirmed && !entry.sessionRaised
    const wasDisplaced = details['displaced'] === true && session === entry.session
    if (!(isFirst || wasDisplaced) || typeof session !== 'number') return false
    entry.sessionRaised = true
    // Send no cancel for this attempt: with the raised session, it would end the instance of the
    // other process.
    if (isFirst) entry.attempted = false
    entry.session = session + 1 + Math.floor(spread * SESSION_SPREAD_MS)
    return true
  }

  /** Call this before a cancel is sent. A later register then needs a greater session. */
  cancelling(entry: TrackedRegistration): void {
    entry.cancelSent = true
    this.#session = Math.max(this.#session, entry.session + 1)
  }

  /** Call this after a cancel. Keeps an entry that was put again meanwhile. */
  cancelled(entry: TrackedRegistration): void {
    if (entry.task === 'cancel') this.drop(entry)
  }

  /** Call this if a renewal did not find the instance. Registers it again in the same session. */
  missing(entry: TrackedRegistration): void {
    if (entry.task === 'none') this.#plan(entry, 'register')
  }

  /** Delays the next attempt until `untilMs`, monotonic. */
  postpone(entry: TrackedRegistration, untilMs: number): void {
    entry.notBeforeMs = untilMs
  }

  drop(entry: TrackedRegistration): void {
    if (this.#entries.get(entry.key) === entry) this.#entries.delete(entry.key)
    this.#pending.delete(entry)
  }

  renewable(): readonly Renewable[] {
    return [...this.#entries.values()].flatMap((entry) =>
      entry.confirmed && entry.task !== 'cancel' && !entry.cancelSent
        ? [{ entry, item: itemOf(entry, entry.confirmed) }]
        : [],
    )
  }

  /** Returns the smallest ttl; undefined if nothing is registered. */
  smallestTtlMs(): number | undefined {
    let smallest: number | undefined
    for (const { confirmed } of this.#entries.values()) {
      if (confirmed) smallest = Math.min(smallest ?? confirmed.ttlMs, confirmed.ttlMs)
    }
    return smallest
  }

  #add(key: string, registration: Registration): void {
    const entry: TrackedRegistration = {
      key,
      registration,
      session: this.#session,
      task: 'register',
      confirmed: undefined,
      attempted: false,
      cancelSent: false,
      sessionRaised: false,
      notBeforeMs: 0,
    }
    this.#entries.set(key, entry)
    this.#pending.add(entry)
  }

  #revive(entry: TrackedRegistration): void {
    entry.session = Math.max(this.#session, entry.session + 1)
    entry.confirmed = undefined
    entry.cancelSent = false
    entry.sessionRaised = false
  }

  #plan(entry: TrackedRegistration, task: TrackedRegistration['task']): void {
    entry.task = task
    if (task === 'none') this.#pending.delete(entry)
    else this.#pending.add(entry)
  }
}

/** An item of a renewal request, with its entry. */
export interface Renewable {
  readonly entry: TrackedRegistration
  readonly item: HeartbeatItem & InstanceRef
}

export function instanceKey({ service, id, env, zone }: InstanceAt): string {
  return JSON.stringify([service, id, env ?? null, zone ?? null])
}

function itemOf(
  { session }: TrackedRegistration,
  { service, id, env, zone, contentVersion }: Instance,
) {
  return { service, id, env, zone, session, content: contentVersion }
}
