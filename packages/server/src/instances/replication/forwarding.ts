/**
 * Forwards renewals to the home of their instance, in batches a few times a second. Claims an
 * instance when its renewal cannot be delivered in time.
 *
 * @module
 */

import { appendTo, chunksOf } from '@rollcall/runtime'
import { claim } from '../liveness/deadline.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive } from '../record/record.ts'
import { CLAIMS_PER_TICK, FORWARD_RENEWALS_MAX, HOPS_MAX } from './constants.ts'
import { Forwards, isOverdue, type Forward } from './forwards.ts'
import type { ForwardMessage } from './wire/messages.ts'
import { receiveRenewal } from './receive.ts'
import type { Routes } from './routes.ts'
import { Takeovers } from './takeovers.ts'

export interface ForwardingOptions {
  readonly core: PlaneCore
  readonly routes: Routes
  readonly metrics: Metrics
}

type Load = { readonly entry: Entry; readonly renewedAtMs: number }[]

/** What to do with a queued renewal. */
type Step = { readonly sendTo: string } | 'claim' | 'drop'

export class RenewalForwarder {
  readonly #queue = new Forwards()
  readonly #takeovers: Takeovers
  readonly #options: ForwardingOptions
  #seq = 0

  constructor(options: ForwardingOptions) {
    this.#options = options
    this.#takeovers = new Takeovers(options.core, options.routes)
  }

  /** The number of renewals that no home has acknowledged yet. */
  get waiting(): number {
    return this.#queue.size
  }

  /** Drops the queued renewal of an entry, if it has one. */
  forget(entry: Entry): void {
    this.#queue.forget(entry)
  }

  /** Drops all queued renewals. */
  clear(): void {
    this.#queue.clear()
  }

  /** Handles a peer's acknowledgement of the message with this sequence number. */
  acked(seq: number): void {
    this.#queue.acked(seq)
  }

  /** Queues a renewal of an entry. Returns false when its home cannot be reached; the caller then claims the entry. */
  take(entry: Entry, nowMs: number): boolean {
    const { core, routes } = this.#options
    const home = entry.record.life?.home
    if (!home || core.neighbours.standing(home) === 'lost') return false
    if (!routes.hasRoute(home.node, nowMs)) {
      this.#takeovers.add(entry)
      return false
    }
    this.#queue.add(entry, { renewedAtMs: nowMs, nowMs, hops: 0, isFresh: true })
    return true
  }

  /** Sends the time of the last renewal to the new home of an entry. */
  handOver(entry: Entry, lastRenewalMs: number, nowMs: number): void {
    this.#queue.add(entry, { renewedAtMs: lastRenewalMs, nowMs, hops: 0, isFresh: false })
  }

  /** Handles forwarded renewals: applies them, or forwards them again. */
  received({ hops, renewals }: ForwardMessage, nowMs: number): void {
    const { core, metrics } = this.#options
    metrics.peerRenewalsDelivered.inc(renewals.length)
    for (const { key, ageMs } of renewals) {
      const entry = core.table.find(key)
      const renewedAtMs = nowMs - ageMs
      if (!entry || !receiveRenewal(core, entry, renewedAtMs) || hops >= HOPS_MAX) continue
      this.#queue.add(entry, { renewedAtMs, nowMs, hops: hops + 1, isFresh: false })
    }
  }

  tick(nowMs: number): void {
    const { core, routes } = this.#options
    this.#queue.expire(nowMs)
    const loads = new Map<string, Load>()
    const toClaim: Entry[] = []
    for (const [entry, forward] of this.#queue.due(nowMs)) {
      const step = this.#stepFor(entry, forward, nowMs)
      if (step === 'drop') this.#queue.forget(entry)
      else if (step === 'claim') toClaim.push(entry)
      else if (nowMs - forward.sentAtMs >= routes.resendMs(step.sendTo)) {
        const { hops, renewedAtMs } = forward
        appendTo(loads, `${hops} ${step.sendTo}`, { entry, renewedAtMs })
      }
    }
    for (const { entry, node } of this.#takeovers.takeRenewals()) {
      // `HOPS_MAX` stops a former home that has the claim from sending the renewal back.
      appendTo(loads, `${HOPS_MAX} ${node}`, { entry, renewedAtMs: entry.lastRenewalMs })
    }
    for (const entry of toClaim.slice(0, CLAIMS_PER_TICK)) {
      this.#queue.forget(entry)
      this.#takeovers.add(entry)
      claim(core, entry)
    }
    for (const [path, load] of loads) this.#send(path, load, nowMs)
  }

  #stepFor(entry: Entry, forward: Forward, nowMs: number): Step {
    const { core } = this.#options
    const { record } = entry
    if (!isLive(record) || entry.home?.standing === 'own') return 'drop'
    const { home } = record.life
    const { ttlMs } = record.content
    const isLost = core.neighbours.standing(home) === 'lost'
    if (!isLost && !isOverdue(forward, ttlMs, nowMs)) return { sendTo: home.node }
    // Only the node that received the renewal from the client may claim the entry. A node that
    // merely passes a renewal on does not know whether it was delivered by another route. A former
    // home may claim the entry only if the new home is lost.
    const isOurs = forward.isFresh || (isLost && forward.hops === 0)
    const isValid = entry.lastRenewalMs !== UNKNOWN && nowMs - forward.renewedAtMs < ttlMs
    return isOurs && isValid ? 'claim' : 'drop'
  }

  #send(path: string, load: Load, nowMs: number): void {
    const [hops, ...home] = path.split(' ')
    const { routes, metrics } = this.#options
    for (const items of chunksOf(load, FORWARD_RENEWALS_MAX)) {
      this.#seq += 1
      const message: ForwardMessage = {
        kind: 'forward',
        seq: this.#seq,
        hops: Number(hops),
        renewals: items.map(({ entry, renewedAtMs }) => ({
          key: instanceKeyOf(entry),
          ageMs: Math.max(0, nowMs - renewedAtMs),
        })),
      }
      if (routes.send(home.join(' '), message, nowMs) === 'none') continue
      this.#queue.sent(this.#seq, items, nowMs)
      metrics.peerRenewalsForwarded.inc(items.length)
    }
  }
}
