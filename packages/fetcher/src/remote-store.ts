/**
 * The store for `--remote-write URL`. A remote store cannot report how much of a machine's log it
 * has. So the next owner resends everything after the checkpoint, with the same values, and the
 * store ignores or rejects the duplicates.
 *
 * @module
 */

import { hasCode, invalidArgument, originalName, RegistryError } from '@rollcall/protocol'
import { withoutRepeats, type Logger } from '@rollcall/runtime'
import { OTHER_RESOURCES, type SeriesStore, type StoreAnswer } from '@rollcall/sentinel'
import { Counters, type Sample, type Totals } from './counters.ts'
import { Outbox, type OutboxParts } from './outbox.ts'
import {
  LOGGED_AFTER_MS,
  type Batch,
  type Checkpoint,
  type Loss,
  type FetchedMachine,
  type MachineWriter,
  type Progress,
  type Store,
} from './store.ts'
import { labelOf, writeHeadersOf, writeRequestOf, type MachineSamples } from './write-request.ts'

export interface RemoteStoreParts extends OutboxParts {
  /** The version of Rollcall. */
  readonly version: string
}

/** Why a store has refused a request. It may have taken a part of it. */
interface Refusal {
  readonly kind: 'repeated' | 'old' | 'other'
  readonly reason: string
}

type Receiver = Pick<SeriesStore, 'shownUrl' | 'post'> & Disposable

type Send = (samples: readonly Sample[], signal: AbortSignal) => Promise<Refusal | undefined>

const COLLECTING = { collectMs: 100, fullSize: 5_000, atOnce: 4 }
const TIMEOUT_MS = 30_000
const ANSWER_MAX_BYTES = 1_024 * 1_024
const REASON_MAX_LENGTH = 200
/** Transient statuses. A timeout or a rate limit does not mean that the samples are invalid. */
const PASSING: ReadonlySet<number> = new Set([408, 429])
/**
 * Statuses for rejected credentials. The response body may repeat the secret, so it is never shown.
 */
const REFUSED_LOGIN: ReadonlySet<number> = new Set([401, 403])
/** At startup, an error status below this one means that the command is misconfigured. */
const PASSING_FROM = 429
const PATH_ADVICE =
  ' The URL usually ends in /api/v1/write, and Prometheus needs --web.enable-remote-write-receiver.'
const OLD = /out of bounds|too.old/i
const REPEATED = /out.of.order|duplicate/i
/**
 * After the store rejects a sample as too old, skip older samples for this long instead of sending
 * them.
 */
const OLD_HOLDS_MS = 60_000
/** Like `LOGGED_AFTER_MS`, for a machine that pauses. */
const SURELY_LOGGED_AFTER_MS = 60_000
const WARN_OF_LIMIT_EVERY_MS = 3_600_000

export class RemoteStore implements Store {
  readonly name: string
  readonly #store: Receiver
  readonly #parts: RemoteStoreParts
  readonly #quietLog: Logger
  readonly #outbox: Outbox<MachineSamples, Refusal | undefined>
  #old: { readonly atMs: number; readonly untilMs: number; readonly refusal: Refusal } | undefined
  /** Whether the store has answered even an empty request with a client error. */
  #refusesAll = false

  constructor(store: Receiver, parts: RemoteStoreParts) {
    this.name = store.shownUrl
    this.#store = store
    this.#parts = parts
    this.#quietLog = withoutRepeats(parts.log, parts.clock)
    this.#outbox = new Outbox({ ...parts, ...COLLECTING, send: this.#send.bind(this) })
  }

  async check(signal: AbortSignal): Promise<void> {
    let reason: string
    try {
      const answer = await this.#post([], signal)
      if (answer.status < 300) return
      reason = this.#failureOf(answer)
      if (answer.status < PASSING_FROM) throw invalidArgument(reason)
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error
      const { tls } = error.details
      const advice = tls === 'untrusted' ? ' Give its CA certificate with --remote-ca.' : ''
      if (tls !== undefined) throw invalidArgument(error.message + advice)
      reason = error.message
    }
    if (signal.aborted) return
    this.#parts.log.warn({ reason }, 'the store is away, starting all the same')
  }

  open({ shard, app, id }: FetchedMachine, saved: Checkpoint | undefined): MachineWriter {
    const labels = [labelOf('app', originalName(app)), labelOf('machine', id)]
    return new SeriesWriter(saved, {
      clock: this.#parts.clock,
      send: (samples, signal) => this.#outbox.put({ labels, samples }, samples.length, signal),
      sendAlone: (samples, signal) => this.#sendAlone({ labels, samples }, signal),
      warnOfLimit: (resource) => {
        const example = JSON.stringify(resource.slice(0, REASON_MAX_LENGTH))
        const reason = `${shard} has too many resources, so the calls of rarely used ones, such as ${example}, count as ${OTHER_RESOURCES}. If the names contain ids, remove the ids in the application, for example with Sentinel's UrlCleaner.`
        this.#quietLog.warn({ app, machine: id, reason }, 'the limit of resources is reached')
      },
    })
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#outbox[Symbol.dispose]()
    this.#store[Symbol.dispose]()
    return Promise.resolve()
  }

  /**
   * Sends samples with a single timestamp in a request of their own. Skips them if the store has
   * just rejected that time as too old: after hours of downtime, each machine has thousands of old
   * samples.
   */
  async #sendAlone(part: MachineSamples, signal: AbortSignal): Promise<Refusal | undefined> {
    const { clock } = this.#parts
    const atMs = part.samples[0]?.atMs ?? 0
    const known = this.#old
    if (known && atMs <= known.atMs && clock.monotonicMs() < known.untilMs) return known.refusal
    const refusal = await this.#outbox.put(part, COLLECTING.fullSize, signal)
    if (refusal?.kind === 'old') {
      this.#old = { atMs, untilMs: clock.monotonicMs() + OLD_HOLDS_MS, refusal }
    }
    return refusal
  }

  async #send(parts: readonly MachineSamples[], signal: AbortSignal): Promise<Refusal | undefined> {
    if (this.#refusesAll) await this.#probe(signal)
    const answer = await this.#post(parts, signal)
    if (answer.status < 300) return undefined
    if (!isClientError(answer)) throw new RegistryError('unavailable', this.#failureOf(answer))
    const kind = OLD.test(answer.text) ? 'old' : REPEATED.test(answer.text) ? 'repeated' : 'other'
    // With a wrong token or URL, every request fails. The probe then throws, so that the samples
    // are retried instead of dropped.
    if (kind === 'other' || REFUSED_LOGIN.has(answer.status)) await this.#probe(signal)
    const advice =
      kind === 'old' ? '; Prometheus takes older ones with out_of_order_time_window' : ''
    return { kind, reason: `the store refuses their samples (${shortText(answer)})${advice}` }
  }

  /** Sends an empty request. Rejects with `unavailable` unless the store accepts it. */
  async #probe(signal: AbortSignal): Promise<void> {
    const answer = await this.#post([], signal)
    this.#refusesAll = isClientError(answer)
    if (answer.status >= 300) throw new RegistryError('unavailable', this.#failureOf(answer))
  }

  #post(parts: readonly MachineSamples[], signal: AbortSignal): Promise<StoreAnswer> {
    const limits = { timeoutMs: TIMEOUT_MS, maxBytes: ANSWER_MAX_BYTES, isBodyOptional: true }
    const headers = writeHeadersOf(this.#parts.version)
    return this.#store.post({ headers, body: writeRequestOf(parts), signal, ...limits })
  }

  #failureOf(answer: StoreAnswer): string {
    const { status } = answer
    const start = `${this.name} answered ${status}`
    if (REFUSED_LOGIN.has(status)) {
      return `${start}. Check --remote-headers, or USER:PASSWORD@ in the URL.`
    }
    const advice = /HTTPS/.test(answer.text) ? ' Use https://.' : PATH_ADVICE
    return `${start} (${shortText(answer)}).${status < PASSING_FROM ? advice : ''}`
  }
}

interface SeriesWriterOptions {
  readonly clock: OutboxParts['clock']
  readonly send: Send
  /** Like `send`, but in a request that has no samples of other machines. */
  readonly sendAlone: Send
  /** Gets the name of a resource that has no counters of its own. */
  readonly warnOfLimit: (resource: string) => void
}

class SeriesWriter implements MachineWriter {
  readonly start: Progress | undefined
  readonly #options: SeriesWriterOptions
  readonly #counters: Counters
  #warnedMs = -Infinity

  constructor(saved: Checkpoint | undefined, options: SeriesWriterOptions) {
    this.start = saved
    this.#options = options
    this.#counters = new Counters(saved?.totals)
    if (saved) this.#counters.doubt(endOf(saved))
  }

  totals(): Totals {
    return this.#counters.totals()
  }

  async write(batch: Batch, signal: AbortSignal): Promise<readonly Loss[]> {
    const { lines, losses, progress, isLast } = batch
    const counters = this.#counters
    const lostSeconds = losses.reduce((sum, { seconds }) => sum + seconds, 0)
    const samples = [
      ...counters.add(lines, isLast ? Infinity : progress.readToMs - LOGGED_AFTER_MS),
      ...(lostSeconds > 0 ? counters.lose(lostSeconds, this.#options.clock.wallMs()) : []),
    ]
    this.#warnIfAtLimit()
    const isRefused = samples.length > 0 && (await this.#options.send(samples, signal))
    return isRefused ? this.#sendByTime(samples, batch, signal) : []
  }

  #warnIfAtLimit(): void {
    const { clock, warnOfLimit } = this.#options
    const { leftOut } = this.#counters
    if (leftOut === undefined) return
    if (clock.monotonicMs() - this.#warnedMs < WARN_OF_LIMIT_EVERY_MS) return
    this.#warnedMs = clock.monotonicMs()
    warnOfLimit(leftOut)
  }

  /**
   * Resends rejected samples with one request for each timestamp, and returns the losses.
   * Prometheus drops a whole request if one sample is too old, or older than the last sample of its
   * series. That applies to a machine's samples up to some time, and the later samples can still be
   * stored.
   */
  async #sendByTime(
    samples: readonly Sample[],
    { lines, progress }: Batch,
    signal: AbortSignal,
  ): Promise<Loss[]> {
    const lost = new Map<Refusal['kind'], Loss>()
    let seconds = [...new Set(lines.map(({ atMs }) => atMs))]
    let isIncomplete = false
    let tooOld: Refusal | undefined
    for (const group of byTime(samples)) {
      const [{ atMs, isCoarse }] = group
      const refusal = await this.#options.sendAlone(group, signal)
      isIncomplete ||= refusal !== undefined && refusal.kind !== 'repeated'
      if (isCoarse) continue
      const later = seconds.filter((startMs) => startMs >= atMs)
      const count = seconds.length - later.length
      seconds = later
      // After a gap, a query cannot tell when the counter grew, so the seconds up to the first
      // stored sample are lost too.
      const cause = refusal ?? tooOld
      tooOld = refusal?.kind === 'old' && count > 0 ? refusal : undefined
      if (!cause || cause.kind === 'repeated' || count === 0) continue
      const { kind, reason } = cause
      lost.set(kind, { seconds: (lost.get(kind)?.seconds ?? 0) + count, reason })
    }
    if (isIncomplete) this.#counters.doubt(endOf(progress))
    return [...lost.values()]
  }
}

/** Groups the samples by time and resolution, oldest first. */
function byTime(samples: readonly Sample[]): [Sample, ...Sample[]][] {
  const groups = new Map<number, [Sample, ...Sample[]]>()
  for (const sample of samples) {
    const key = 2 * sample.atMs + Number(sample.isCoarse)
    if (!groups.get(key)?.push(sample)) groups.set(key, [sample])
  }
  return [...groups].sort(([a], [b]) => a - b).map(([, group]) => group)
}

/** Returns a time at which the totals at `progress` were true, and which is recent for an idle machine. */
function endOf({ position, offsetMs, readToMs }: Progress): number {
  return Math.max(position.atMs - offsetMs + 1_000, readToMs - SURELY_LOGGED_AFTER_MS)
}

/** Whether the status says that the same request will fail again. */
function isClientError({ status }: StoreAnswer): boolean {
  return status >= 400 && status < 500 && !PASSING.has(status)
}

function shortText({ status, text }: StoreAnswer): string {
  const isHidden = REFUSED_LOGIN.has(status) || text.trimStart().startsWith('<')
  const plain = isHidden ? '' : text.replace(/\s+/g, ' ').trim()
  return plain.slice(0, REASON_MAX_LENGTH) || `status ${status}`
}
