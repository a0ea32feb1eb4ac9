/**
 * Keeps the keys of one issuer current, from a file or by discovery. A failure leaves the last keys
 * in use.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import {
  Pauses,
  together,
  tryJson,
  exponentialDelayMs,
  type ClockAndLog,
  type Actor,
  type Reloads,
} from '@rollcall/runtime'
import { FollowedFiles } from '@rollcall/runtime/files'
import type { Issuer } from '../../security/index.ts'
import { discover, fetchKeys } from './discovery.ts'
import { KeptKeys, keySetOf, type KeySet, type PublishedKeys } from './published-keys.ts'

export interface IssuerKeysOptions extends ClockAndLog {
  /** The path in `keys` is absolute. */
  readonly issuer: Issuer
  /** The data folder. Without it, nothing is kept on disk. */
  readonly folder: string | undefined
  readonly onChange: (earlier: PublishedKeys) => void
  readonly reloads?: Reloads | undefined
}

/**
 * How often the keys are fetched. It is also the longest time for which a node accepts a key that a
 * reachable issuer has withdrawn.
 */
const REFRESH_EVERY_MS = 600_000
/**
 * The minimum time between two requests that tokens trigger, and the maximum time between two
 * retries.
 */
const ASK_EVERY_MS = 60_000
const FIRST_RETRY_MS = 1_000
const NO_KEYS: KeySet = []

export class IssuerKeys implements Actor {
  readonly issuer: Issuer
  current: PublishedKeys = { keys: NO_KEYS, metadata: undefined }
  /** Resolves when the keys in the data folder and in the file of keys have been read. */
  opened: Promise<void> = Promise.resolve()
  /** Why the last request to the issuer has failed. */
  failure: string | undefined
  readonly #options: IssuerKeysOptions
  readonly #kept: KeptKeys | undefined
  #file: FollowedFiles<KeySet> | undefined
  #signal = AbortSignal.abort()
  #asking: Promise<boolean> | undefined
  #saving: Promise<void> | undefined
  #askedForTokenMs = -Infinity

  constructor(options: IssuerKeysOptions) {
    const { issuer, folder } = options
    this.#options = options
    this.issuer = issuer
    this.#kept = folder === undefined ? undefined : new KeptKeys(folder, issuer)
  }

  get problems(): string[] {
    const isMissing = this.#file?.current === NO_KEYS
    const missing = isMissing ? `The file ${this.issuer.keys} is missing.` : undefined
    const all = [this.#file?.problem ?? missing, this.failure, this.#kept?.problem]
    return all.filter((problem) => problem !== undefined)
  }

  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal
    this.opened = this.#open()
    await this.opened
    const refreshing = { run: (stop: AbortSignal) => this.#refresh(stop) }
    const actors = [this.#file ?? [], this.#isCalled ? refreshing : []].flat()
    await together(...actors).run(signal)
    await Promise.all([this.#asking, this.#saving])
  }

  /** Resolves when the first request to the issuer has finished, if the node calls the issuer. */
  async settled(): Promise<void> {
    await this.opened
    await this.#asking
  }

  /**
   * Fetches the issuer's keys again, because a token has an unknown key. Returns whether the issuer
   * sent its keys.
   */
  async lookAgain(): Promise<boolean> {
    if (this.issuer.keys !== undefined) return false
    if (this.#asking) return await this.#asking
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - this.#askedForTokenMs < ASK_EVERY_MS) return false
    this.#askedForTokenMs = nowMs
    return await this.#ask(this.current.metadata)
  }

  get #isCalled(): boolean {
    return this.issuer.keys === undefined || this.issuer.client !== undefined
  }

  async #open(): Promise<void> {
    const kept = await this.#kept?.read()
    if (kept) this.#use(kept)
    const { keys: path, name } = this.issuer
    if (path === undefined) return
    this.#file = await FollowedFiles.open({
      ...this.#options,
      what: `the keys of the issuer "${name}"`,
      paths: [path],
      decode: (bytes) => new TextDecoder().decode(bytes),
      parse: ([text = '']) => keySetOf(tryJson(text), `The file ${path}`),
      fallback: NO_KEYS,
    })
    const use = (keys: KeySet): void => {
      if (keys !== NO_KEYS) this.#use({ ...this.current, keys })
    }
    use(this.#file.current)
    this.#file.onChange(use)
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    const pauses = new Pauses(this.#options.clock, this.#options.reloads)
    let hasHadKeys = false
    for (let attempt = 0; ; attempt += 1) {
      const isDone = await (this.#asking ?? this.#ask(undefined))
      hasHadKeys ||= isDone || this.current.keys.length > 0
      const retryMs = hasHadKeys
        ? ASK_EVERY_MS
        : exponentialDelayMs(attempt, { firstMs: FIRST_RETRY_MS, maxMs: ASK_EVERY_MS })
      if (!(await pauses.sleep(isDone ? REFRESH_EVERY_MS : retryMs, signal))) return
    }
  }

  #ask(known: PublishedKeys['metadata']): Promise<boolean> {
    this.#asking = this.#fetch(known).finally(() => {
      this.#asking = undefined
    })
    return this.#asking
  }

  async #fetch(known: PublishedKeys['metadata']): Promise<boolean> {
    const { clock, log } = this.#options
    const { name: issuer, url, keys: path } = this.issuer
    const asking = { clock, signal: this.#signal }
    try {
      const metadata = known ?? (await discover(url, asking))
      const keys = path === undefined ? await fetchKeys(url, metadata, asking) : this.current.keys
      if (this.failure !== undefined) log.info({ issuer }, 'reached an issuer again')
      this.failure = undefined
      this.#use({ keys, metadata })
      return true
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      const { message: reason } = error
      if (reason !== this.failure && !this.#signal.aborted)
        log.warn({ issuer, reason }, 'cannot reach an issuer; keeping its last keys')
      this.failure = reason
      return false
    }
  }

  #use(next: PublishedKeys): void {
    const earlier = this.current
    if (JSON.stringify(next) !== JSON.stringify(earlier)) {
      this.current = next
      this.#options.onChange(earlier)
    }
    this.#saving = this.#kept?.write(next)
  }
}
