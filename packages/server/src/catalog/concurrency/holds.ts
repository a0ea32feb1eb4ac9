/**
 * Locks on resource types. A node *holds* a type while it writes more resources at once than a
 * commit can compare, or while it changes the type's description. Every other write compares the
 * hold's key, so no node can change anything of that type in the meantime. Releasing the hold also
 * changes the key, so writers that read the view earlier have to retry.
 *
 * The key is attached to a lease of a few seconds, so the hold expires soon if the holder stops.
 *
 * @module
 */

import { failureFacts, RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { Compare, Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { holdKey } from '../key-schema.ts'
import { HOLD_MS, READ_WAIT_MS } from '../limits.ts'
import { commitOrLose, Lost } from './lost-races.ts'
import { shuttingDown, unavailable } from '../refusals.ts'
import { RequestLeases } from '../idempotency/request-leases.ts'

/** A type that this node holds. */
export interface Hold {
  readonly type: string
  readonly lease: number
  /** A compare that succeeds while the hold lasts. */
  readonly compare: Compare
  /**
   * The operation that releases the hold. It belongs in the commit for which the hold was taken.
   */
  readonly release: Operation
}

const HELD = new Uint8Array(Buffer.from('held'))
const FREE = new Uint8Array(Buffer.from('free'))
const SHARED_MS = 1_000

export class Holds {
  readonly #core: CatalogCore
  readonly #leases: RequestLeases

  constructor(core: CatalogCore) {
    this.#core = core
    const { engine, clock } = core.options
    this.#leases = new RequestLeases({ engine, clock, keptMs: HOLD_MS, sharedMs: SHARED_MS })
  }

  /**
   * Returns a compare that succeeds if the type is not held, and has not been held since the view
   * was read.
   */
  isAsSeen(type: string): Compare {
    const { revision, isHeld } = this.#core.tables.types.hold(type)
    const key = holdKey(type)
    // The type may have been taken after the caller waited for `free`.
    if (isHeld) return { kind: 'exists', key, exists: false }
    return unchanged(key, revision)
  }

  /** Waits until the view shows that the type is not held. */
  free(type: string): Promise<void> {
    return untilReleased(this.#core, type, () => held(type))
  }

  /**
   * Runs `act` while this node holds the type. `act` must include `hold.release` in its commit. If
   * `act` loses a race or fails, this method releases the hold.
   */
  async during<T>(type: string, act: (hold: Hold) => Promise<T | Lost>): Promise<T | Lost> {
    const hold = await this.#take(type)
    if (hold instanceof Lost) return hold
    const answer = await act(hold).catch(async (error: unknown) => {
      await this.#release(hold)
      throw error
    })
    if (answer instanceof Lost) await this.#release(hold)
    return answer
  }

  /** Acquires the hold on a type, and waits until the view has all earlier writes. */
  async #take(type: string): Promise<Hold | Lost> {
    await this.free(type)
    const key = holdKey(type)
    const compares = [this.isAsSeen(type)]
    return this.#leases.use(async (lease) => {
      const then: Operation[] = [{ kind: 'put', key, value: HELD, lease }]
      const revision = await commitOrLose(this.#core, { compares, then })
      if (revision instanceof Lost) return revision
      if (!(await this.#core.waitForView(revision))) {
        throw unavailable('This node is not receiving changes at the moment; ask another node.')
      }
      return {
        type,
        lease,
        compare: unchanged(key, revision),
        release: { kind: 'put', key, value: FREE },
      }
    })
  }

  /**
   * Releases a hold without writing anything else. If that fails, the hold expires with its lease.
   */
  async #release({ compare, release }: Hold): Promise<void> {
    try {
      await this.#core.write([release], [compare])
    } catch (error) {
      this.#core.failureLog.warn(
        failureFacts(error),
        'failed to release a type; its lease will end soon',
      )
    }
  }
}

/**
 * Waits until the view shows that a hold has been released. Rejects with `late()` if the view stops
 * changing before then.
 */
export async function untilReleased(
  core: CatalogCore,
  name: string,
  late: () => RegistryError,
): Promise<void> {
  while (core.tables.types.hold(name).isHeld) {
    const end = await core.waiters.wait(core.view.revision + 1, READ_WAIT_MS)
    if (end === 'stopped') throw shuttingDown()
    if (end === 'late') throw late()
  }
}

function held(type: string): RegistryError {
  const message = `Another client is writing many resources of the type "${type}"; try again.`
  return new RegistryError('unavailable', message, { details: { type } })
}
