/**
 * Runs work while this process leads an election, and campaigns again after a loss.
 *
 * @module
 */

import { Backoff, reasonOf } from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'
import { worthAnotherTime } from '../http/problems.ts'
import type { Value } from '../catalog/values.ts'
import {
  isEndOfLease,
  whileFirst,
  type Outcome,
  type Queue,
  type WhileFirstParts,
} from './while-first.ts'

const RETRY_FIRST_MS = 500
const RETRY_MAX_MS = 10_000

export interface LeadOptions {
  /**
   * How long the others wait if this process crashes, default 15 s. In a cluster, at least 5 s.
   */
  readonly ttlMs?: number
  /** Published while this process leads, such as its address. Default: empty. */
  readonly value?: Value
  /** Ends the campaign, and aborts the signal of the work. */
  readonly signal?: AbortSignal
  /** How long `close` waits for the work after it has aborted its signal, default 30 s. */
  readonly graceMs?: number
}

/** The lead while the work runs. */
export interface OwnLead {
  /** Aborts when the work must stop: the lead is lost, the caller aborts, or the client closes. */
  readonly signal: AbortSignal
  /** Aborts only when the lead is lost, early enough to stop before another process leads. */
  readonly lost: AbortSignal
  /**
   * The fencing token, which is greater than those of all earlier leaders. Send it with each write,
   * so that the resource can reject the writes of earlier leaders.
   */
  readonly token: number
  /** Whether this process leads now. Check it before each action, since timers may be late. */
  readonly isLeading: boolean
  /** How much time is left to stop when `lost` aborts because no registry answers. */
  readonly marginMs: number
  /** Publishes another value. Throws `not_holder` if this process does not lead. */
  proclaim(value: Value): Promise<void>
}

export interface LeadParts extends WhileFirstParts {
  readonly client: Pick<CommonClient, 'leases' | 'elections'>
}

/** See `RollcallClient.lead`. */
export async function lead<T>(
  parts: LeadParts,
  { name, value, ...options }: LeadOptions & { readonly name: string },
  work: (lead: OwnLead) => Promise<T> | T,
): Promise<T> {
  const { client, clock, random, log } = parts
  const { signal = new AbortController().signal } = options
  const backoff = new Backoff({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS, random })
  const queue = queueOf(client, name, value)
  const term = () =>
    whileFirst(parts, { ...options, queue }, (place) => {
      backoff.reset()
      const { me: candidate, token, lost, marginMs } = place
      return work({
        signal: place.signal,
        lost,
        token,
        marginMs,
        get isLeading() {
          return place.isHeld
        },
        proclaim: (next) => client.elections.proclaim(name, { candidate, token, value: next }),
      })
    })
  for (;;) {
    const outcome = await term().catch((error: unknown): Outcome<never> => {
      const isLost = isEndOfLease(error) || worthAnotherTime(error)
      if (signal.aborted || !isLost) throw error
      return { kind: 'lost', reason: error as Error }
    })
    if (outcome.kind === 'done') return outcome.result
    if (outcome.kind === 'failed') throw outcome.reason
    if (signal.aborted) throw reasonOf(signal)
    log.warn({ name, reason: outcome.reason.message }, 'not the leader, campaigning again')
    await clock.sleep(backoff.nextMs(), signal)
  }
}

function queueOf(
  { elections }: Pick<CommonClient, 'elections'>,
  name: string,
  value: Value | undefined,
): Queue {
  return {
    kind: 'election',
    name,
    enter: async ({ me: candidate, lease, waitMs, signal }) => {
      const request = { candidate, lease, waitMs, signal }
      const sent = { ...request, ...(value !== undefined && { value }) }
      const { leading, token } = await elections.campaign(name, sent)
      return leading ? token : undefined
    },
    isFirst: async (token, signal) => {
      const { leader } = await elections.get(name, { consistency: 'linearizable', signal })
      return leader?.token === token
    },
  }
}
