/**
 * Distinguishes instances that were cancelled (deregistered) from instances that only went silent.
 *
 * @module
 */

import type { PlaneCore } from '../plane-core.ts'
import type { Facts } from '../record/facts.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { isLive, isReleased, type Life } from '../record/record.ts'
import type { Entry } from '../table/entry.ts'

/** An id of a service whose instance was cancelled. */
export interface Cancellation extends ServiceKey {
  readonly id: string
  /** Undefined if this node has never received the registration. */
  readonly facts: Facts | undefined
}

/**
 * Reports which instances of this site were cancelled. It reads their records, which are kept for
 * two hours after a cancel.
 */
export class Cancels {
  readonly #core: PlaneCore

  constructor(core: PlaneCore) {
    this.#core = core
  }

  /**
   * Whether an id has no live instance in any zone, and its last instance was cancelled. Without an
   * env, all envs count.
   */
  has({ env, service, id }: Omit<Cancellation, 'env' | 'facts'> & Partial<ServiceKey>): boolean {
    const { table } = this.#core
    const services =
      env === undefined ? [...table.named(service)] : [table.service({ env, service })]
    return endedWithCancel(services.flatMap((found) => found?.withId(id) ?? []))
  }

  /** Returns the facts of a visible instance with this id. */
  successorOf(key: ServiceKey, id: string): Facts | undefined {
    const service = this.#core.table.service(key)
    return service?.withId(id).find((entry) => entry.isShown())?.record.content ?? undefined
  }

  /**
   * Calls `listener` during each change after which `has` is true, including the cancel of an
   * instance that had already expired. The listener must not write to the plane. Returns a function
   * that removes the listener.
   */
  follow(listener: (cancellation: Cancellation) => void): () => void {
    return this.#core.changes.add(({ service, id, record }) => {
      if (!record.life?.cancelled || !endedWithCancel(service.withId(id))) return
      listener({ env: service.env, service: service.name, id, facts: record.content ?? undefined })
    })
  }
}

function endedWithCancel(entries: readonly Entry[]): boolean {
  if (entries.some(({ record }) => isLive(record))) return false
  const lives = entries.flatMap(({ record }) => record.life ?? [])
  const last = lives.sort((one, other) => one.tombAtMs - other.tombAtMs).at(-1)
  return last !== undefined && isDeregistered(last)
}

/** A connection that closes without a deregistration is the equivalent of missed heartbeats. */
function isDeregistered(life: Life): boolean {
  return isReleased(life) ? life.principal !== undefined : life.cancelled
}
