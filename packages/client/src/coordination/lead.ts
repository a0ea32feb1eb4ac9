/**
 * Runs work while this process leads an election, and campaigns again after a loss.
 *
 * @module
 */

import { Backoff, reasonOf } from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'
import { mayPass } from '../http/problems.ts'
import type { Value } from '../catalog/values.ts'
import {
  isEndOfLease,
  whileFirst,
  type Outcome,
  type Queue,
  type OwnPlace,
  type PlaceOptions,
  type WhileFirstParts,
} from './while-first.ts'

const RETRY_FIRST_MS = 500
const RETRY_MAX_MS = 10_000

export interface LeadOptions extends PlaceOptions {
  /** Published while this process leads, such as its address. Default: empty. */
  readonly value?: Value
}

/** The leadership that `lead` passes to the work. */
export interface OwnLead extends OwnPlace {
  /** Whether this process leads now. Check it before each action, since timers may be late. */
  readonly isLeading: boolean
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
      const isLost = isEndOfLease(error) || mayPass(error)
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
