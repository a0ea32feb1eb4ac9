/**
 * Runs work while this process is the first in a queue: the owner of a lock, or a leader.
 *
 * The place in the queue is tied to a lease. `LeaseKeeper` reports the loss of the lease before the
 * registry can let the next process begin, even if this process is cut off from the registry. A
 * restore of the catalog empties the queue but may keep the lease, so the token is checked
 * regularly, too.
 *
 * @module
 */

import { hostname } from 'node:os'
import process from 'node:process'
import { hasCode, isRegistryError, QUEUE_LIMIT, RegistryError } from '@rollcall/protocol'
import {
  Backoff,
  LinkedSignal,
  reasonOf,
  start,
  type Random,
  type Surroundings,
} from '@rollcall/runtime'
import { drawDigits } from '../catalog/idempotency-key.ts'
import type { CommonClient } from '../common-client.ts'
import { mayPass } from '../http/problems.ts'
import { LeaseKeeper } from './lease-keeper.ts'

const DEFAULT_TTL_MS = 15_000
/** How long one request waits in the queue. */
const POLL_MS = 30_000
const RETRY_FIRST_MS = 100
const RETRY_MAX_MS = 2_000

/** The options that locks and elections share. */
export interface PlaceOptions {
  /**
   * The ttl of the lease, which is how long other processes wait if this process crashes. Default:
   * 15 s. In a cluster, at least 5 s.
   */
  readonly ttlMs?: number
  /** Aborts the wait in the queue, and also the signal that the work receives. */
  readonly signal?: AbortSignal
  /** How long `close` waits for the work to stop after aborting the work's signal, default 30 s. */
  readonly graceMs?: number
}

interface WhileFirstOptions extends PlaceOptions {
  readonly queue: Queue
  /** How long to wait in the queue. Default: without a limit. */
  readonly waitMs?: number
}

export interface WhileFirstParts extends Surroundings {
  readonly client: Pick<CommonClient, 'leases'>
}

/** One request that enters the queue, or waits in it. */
interface Turn {
  /** Identifies this process in the queue. */
  readonly me: string
  readonly lease: number
  readonly waitMs: number
  /** Whether to stay in the queue after `waitMs` has elapsed. */
  readonly keepsPlace: boolean
  readonly signal: AbortSignal
}

/** The queue of a lock or an election. */
export interface Queue {
  readonly kind: 'lock' | 'election'
  readonly name: string
  /** Returns the token if this process is the first, and undefined if it has to wait again. */
  readonly enter: (turn: Turn) => Promise<number | undefined>
  /** Whether the process with this token is still the first. */
  readonly isFirst: (token: number, signal: AbortSignal) => Promise<boolean>
}

/** What the work receives while this process holds a lock or is the leader. */
export interface OwnPlace {
  /**
   * Aborts when the work must stop: the lock or the leadership is lost, the caller aborts, or the
   * client closes.
   */
  readonly signal: AbortSignal
  /**
   * Aborts only when the lock or the leadership is lost, early enough for the work to stop before
   * another process takes over.
   */
  readonly lost: AbortSignal
  /**
   * The fencing token, which is greater than those of all earlier owners or leaders. Send it with
   * each write, so that the resource can reject writes with an older token.
   */
  readonly token: number
  /** How much time is left to stop when `lost` aborts because no registry answers. */
  readonly marginMs: number
}

interface FirstPlace extends OwnPlace {
  readonly me: string
  readonly isHeld: boolean
}

export type Outcome<T> =
  | { readonly kind: 'done'; readonly result: T }
  /** The work threw `reason`. */
  | { readonly kind: 'failed'; readonly reason: unknown }
  /** The place was lost during the work, whatever the work returned. */
  | { readonly kind: 'lost'; readonly reason: Error }

/** Waits, runs the work and leaves the queue. Throws if this process does not become the first. */
export async function whileFirst<T>(
  parts: WhileFirstParts,
  { queue, ...options }: WhileFirstOptions,
  work: (place: FirstPlace) => Promise<T> | T,
): Promise<Outcome<T>> {
  const { ttlMs = DEFAULT_TTL_MS, waitMs = Infinity, signal: stop } = options
  if (stop?.aborted) throw reasonOf(stop)
  const request = { ttlMs, name: `${queue.kind} ${queue.name}` }
  const { client, clock, random, log } = parts
  const keeper = await LeaseKeeper.grant(request, { client, clock, random, log, signal: stop })
  // Disposing revokes the lease, which frees the place.
  await using _ = start(keeper)
  using lost = new LinkedSignal(keeper.lost)
  using held = new LinkedSignal(lost.signal, stop)
  // The checks continue while the work stops.
  using done = new LinkedSignal(lost.signal)
  const { signal } = held
  const me = ownName(random)
  const token = await untilFirst(parts, queue, { me, lease: keeper.id, waitMs, signal })
  keeper.check()
  if (signal.aborted) throw reasonOf(signal)
  const checks = checkToken(parts, { queue, token, everyMs: keeper.ttlMs / 3, lost, done })
  const place = {
    me,
    signal,
    lost: lost.signal,
    token,
    marginMs: keeper.marginMs,
    get isHeld() {
      return keeper.isUsable && !signal.aborted
    },
  }
  const outcome = await outcomeOf(() => work(place))
  const isLost = signal.aborted && signal.reason !== stop?.reason
  done.abort()
  await checks
  return isLost ? { kind: 'lost', reason: reasonOf(signal) } : outcome
}

/** Whether a wait failed because its lease is gone. The wait can then restart with a new lease. */
export function isEndOfLease(error: unknown): boolean {
  return hasCode(error, 'lease_lost') || hasCode(error, 'lease_not_found')
}

async function outcomeOf<T>(work: () => Promise<T> | T): Promise<Outcome<T>> {
  try {
    return { kind: 'done', result: await work() }
  } catch (reason) {
    return { kind: 'failed', reason }
  }
}

/** Waits in the queue, with one request after another, and returns the token. */
async function untilFirst(
  { clock, random }: WhileFirstParts,
  queue: Queue,
  { waitMs, ...turn }: Omit<Turn, 'keepsPlace'>,
): Promise<number> {
  const { signal } = turn
  const untilMs = clock.monotonicMs() + waitMs
  const backoff = new Backoff({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS, random })
  for (;;) {
    const leftMs = Math.max(0, untilMs - clock.monotonicMs())
    try {
      const token = await queue.enter({
        ...turn,
        waitMs: Math.min(leftMs, POLL_MS),
        keepsPlace: leftMs > POLL_MS,
      })
      if (token !== undefined) return token
      backoff.reset()
    } catch (error) {
      if (signal.aborted) throw reasonOf(signal)
      // A restore has emptied the queue.
      const isRemoved = hasCode(error, 'not_holder')
      const isFull = hasCode(error, 'limit_exceeded') && error.details['what'] === QUEUE_LIMIT
      if (leftMs === 0 || !(isRemoved || isFull || mayPass(error))) throw error
      await clock.sleep(Math.min(backoff.nextMs(), untilMs - clock.monotonicMs()), signal)
    }
  }
}

interface Checked {
  readonly queue: Queue
  readonly token: number
  readonly everyMs: number
  /** Aborted when another process is the first. */
  readonly lost: LinkedSignal
  readonly done: LinkedSignal
}

async function checkToken(
  { clock }: WhileFirstParts,
  { queue, token, everyMs, lost, done: { signal } }: Checked,
): Promise<void> {
  while (await clock.sleep(everyMs, signal)) {
    try {
      if (await queue.isFirst(token, signal)) continue
      const { kind, name } = queue
      // This check may notice a revoked lease before the next renewal does.
      const message = `This process has lost the ${kind} "${name}": its lease has ended, it left the queue, or a backup was restored. Stop what depends on it.`
      lost.abort(new RegistryError('not_holder', message, { details: { name, token } }))
      return
    } catch (error) {
      if (signal.aborted) return
      // If the registry is unreachable, the lease keeper reports that.
      if (!isRegistryError(error)) throw error
    }
  }
}

/** Returns a name for one use of a lock, election or group: host, process id and random digits. */
export function ownName(random: Random): string {
  return `${hostname()}:${process.pid}:${drawDigits(random)}`
}
