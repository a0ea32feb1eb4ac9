/**
 * A setting: a JSON value in a key, which is kept up to date and ignores invalid edits.
 *
 * @module
 */

import { invalidArgument, isRegistryError, parseJsonText, RegistryError } from '@rollcall/protocol'
import { LinkedSignal, messageOf, type ClockAndLog } from '@rollcall/runtime'
import { callListener } from '../call-listener.ts'
import type { KvPutEvent, KvWatchEvent } from './kv-watch.ts'
import type { Kv } from './kv.ts'

/**
 * The delay before a rejected watch is retried. Someone may correct the token or an access rule.
 */
const REFUSED_PAUSE_MS = 15_000
/** How many earlier versions a new setting tries if the current version is invalid. */
const EARLIER_MAX = 10

export interface SettingOptions<T> {
  /** The value while the key does not exist, and until the first good value has arrived. */
  readonly default?: T
  /**
   * Receives the parsed JSON and synchronously returns the value. Throw an error to reject an edit.
   */
  readonly parse?: (json: unknown) => T
  /** Closes the setting. If it has no value yet, the call rejects with the signal's reason. */
  readonly signal?: AbortSignal
}

export interface SettingParts extends ClockAndLog {
  readonly kv: Pick<Kv, 'watch' | 'history' | 'version'>
  /** How long to wait for the first value. */
  readonly timeoutMs: number
  /** Ends the watch. */
  readonly closing: AbortSignal
}

interface Listeners<T> {
  readonly change: Set<(value: T) => void>
  readonly problem: Set<(problem: RegistryError) => void>
}

/**
 * A watched JSON value in a key. The setting keeps its last good value while the registry is
 * unreachable, and while the key has an invalid value.
 */
export class Setting<T = unknown> implements Disposable {
  readonly key: string
  readonly #parts: SettingParts
  readonly #options: SettingOptions<T>
  readonly #stop: LinkedSignal
  readonly #listeners: Listeners<T> = { change: new Set(), problem: new Set() }
  #value: T | undefined
  /** The bytes from which the value was made; undefined for the default. */
  #source: Uint8Array | undefined
  #problem: RegistryError | undefined
  #isOpen = false

  private constructor(key: string, options: SettingOptions<T>, parts: SettingParts) {
    this.key = key
    this.#parts = parts
    this.#options = options
    this.#stop = new LinkedSignal(parts.closing, options.signal)
    this.#stop.signal.addEventListener('abort', () => this.#stop.release())
    this.#value = options.default
  }

  /**
   * Resolves when the setting has a value.
   *
   * @internal
   */
  static async open<T>(
    key: string,
    options: SettingOptions<T>,
    parts: SettingParts,
  ): Promise<Setting<T>> {
    if (typeof key !== 'string' || key === '') throw invalidArgument('A setting needs a key.')
    const setting = new Setting(key, options, parts)
    await setting.#open().catch((error: unknown) => {
      setting.close()
      throw error
    })
    return setting
  }

  /** The last good value. Read this property at each use instead of keeping a copy. */
  get value(): T {
    return this.#value as T
  }

  /**
   * Why `value` differs from the key's value, for example because of an invalid edit. A lost
   * connection is only logged.
   */
  get problem(): RegistryError | undefined {
    return this.#problem
  }

  /**
   * Calls `listener` with the current value or problem, and again whenever it changes. Returns a
   * function that removes the listener.
   */
  on(event: 'change', listener: (value: T) => void): () => void
  on(event: 'problem', listener: (problem: RegistryError) => void): () => void
  on(event: keyof Listeners<T>, listener: (fact: never) => void): () => void {
    if (!Object.hasOwn(this.#listeners, event)) {
      throw invalidArgument(`A setting has the events "change" and "problem", not "${event}".`)
    }
    const listeners = this.#listeners[event] as Set<typeof listener>
    listeners.add(listener)
    const present = event === 'change' ? this.#value : this.#problem
    if (present !== undefined) this.#call([listener], present as never)
    return () => {
      listeners.delete(listener)
    }
  }

  /** Ends the watch. The last value stays. */
  close(): void {
    this.#stop.abort()
    this.#stop.release()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  async #open(): Promise<void> {
    const { clock, log, timeoutMs } = this.#parts
    const late = new RegistryError(
      'unavailable',
      `No registry server returned the key "${this.key}" within ${timeoutMs} ms.`,
    )
    using limit = new LinkedSignal(this.#options.signal)
    limit.limit(clock, timeoutMs, late)
    const read = new Promise<void>((resolve, reject) => {
      this.#follow(resolve).catch((error: unknown) => {
        if (!this.#isOpen) return reject(error)
        log.error({ key: this.key, reason: messageOf(error) }, 'cannot follow a setting')
      })
    })
    await limit.race(read).catch((error: unknown) => {
      if (error !== late) throw error
      this.#problem ??= late
    })
    const problem = this.#problem
    if (problem && this.#value === undefined) throw problem
    this.#isOpen = true
    if (problem) this.#warn(problem)
  }

  /** Watches the key. Once the setting is open, a rejected watch is retried instead of thrown. */
  async #follow(onRead: () => void): Promise<void> {
    const { kv, clock } = this.#parts
    const { signal } = this.#stop
    for (;;) {
      try {
        for await (const event of kv.watch({ key: this.key, signal })) {
          if (event.kind === 'resync' || signal.aborted) continue
          await this.#take(event)
          onRead()
        }
        break
      } catch (error) {
        if (!this.#isOpen || !isRegistryError(error)) throw error
        this.#report(error)
        if (!(await clock.sleep(REFUSED_PAUSE_MS, signal))) break
      }
    }
    if (!this.#isOpen) throw new RegistryError('unavailable', 'This client was closed.')
  }

  async #take(event: Exclude<KvWatchEvent, { kind: 'resync' }>): Promise<void> {
    const [put] = event.kind === 'snapshot' ? event.entries : event.puts
    if (put) return await this.#takePut(put)
    const { key } = this
    const fallback = this.#options.default
    // A key may also be missing in a snapshot because a restore or a lost disk has removed it.
    const isLost = event.kind === 'snapshot' && this.#source !== undefined
    if (fallback !== undefined && !isLost) return this.#use(fallback, undefined)
    this.#report(
      new RegistryError('key_not_found', `There is no key "${key}".`, { details: { key } }),
    )
  }

  async #takePut({ value: bytes, modRevision }: KvPutEvent): Promise<void> {
    const outcome = this.#read(bytes, modRevision)
    if ('value' in outcome) return this.#use(outcome.value, bytes)
    if (this.#source === undefined) await this.#useEarlier(modRevision)
    this.#report(outcome.problem)
  }

  /**
   * Uses the last valid version, so that a process that starts after an invalid edit gets the same
   * value as the processes that were already running.
   */
  async #useEarlier(modRevision: number): Promise<void> {
    const { kv } = this.#parts
    const options = { signal: this.#stop.signal }
    try {
      const { versions } = await kv.history(this.key, options)
      const earlier = versions.filter(({ revision }) => revision < modRevision)
      for (const { revision, hasValue } of earlier.slice(0, EARLIER_MAX)) {
        const bytes = hasValue && (await kv.version(this.key, revision, options)).value
        if (!bytes) return
        const outcome = this.#read(bytes, revision)
        if ('value' in outcome) return this.#use(outcome.value, bytes)
      }
    } catch (error) {
      // The broken edit is the problem to report. A node before 0.3.0 has no history.
      if (!isRegistryError(error) && !options.signal.aborted) throw error
    }
  }

  #read(bytes: Uint8Array, revision: number): { value: T } | { problem: RegistryError } {
    const { key } = this
    try {
      const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes)
      const json = parseJsonText(text, 'It')
      const parsed = this.#options.parse?.(json)
      // A `parse` function that only validates returns nothing.
      return { value: parsed === undefined ? (json as T) : parsed }
    } catch (cause) {
      const message = `The value of "${key}" at revision ${revision} is not valid. ${messageOf(cause)}`
      const details = { key, revision }
      return { problem: new RegistryError('invalid_argument', message, { cause, details }) }
    }
  }

  #use(value: T, source: Uint8Array | undefined): void {
    const before = this.#source
    this.#problem = undefined
    if (source && before ? Buffer.compare(source, before) === 0 : source === before) return
    this.#source = source
    this.#value = value
    this.#call(this.#listeners.change, value)
  }

  #report(problem: RegistryError): void {
    // Each new snapshot has the same problem again.
    if (problem.message === this.#problem?.message) return
    this.#problem = problem
    if (!this.#isOpen) return
    this.#warn(problem)
    this.#call(this.#listeners.problem, problem)
  }

  #warn({ message }: RegistryError): void {
    const kept = this.#source === undefined ? 'uses its default' : 'keeps its last good value'
    this.#parts.log.warn({ key: this.key, reason: message }, `a setting ${kept}`)
  }

  #call<Fact>(listeners: Iterable<(fact: Fact) => unknown>, fact: Fact): void {
    const report = (error: unknown) => {
      const facts = { key: this.key, reason: messageOf(error) }
      this.#parts.log.error(facts, 'a listener of a setting threw an error')
    }
    for (const listener of Array.from(listeners)) callListener(listener, fact, report)
  }
}
