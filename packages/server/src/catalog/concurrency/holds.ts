/**
 * Locks on a type. A node *holds* a type while it writes more resources at once than a commit can
 * compare, or while it changes the description of the type. All other writes compare the key of the
 * hold, so nothing of the type changes on any node meanwhile. The key also changes on release, so
 * that writers which read the view before have to start again.
 *
 * The key is attached to a lease of a few seconds. If the holder stops, the hold ends soon.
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
  /** True while the hold lasts. */
  readonly compare: Compare
  /** Ends the hold, in the commit for which it was taken. */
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

  /** The type is not held, and was not since the view was read. */
  isAsSeen(type: string): Compare {
    const { revision, isHeld } = this.#core.tables.types.hold(type)
    const key = holdKey(type)
    // The type may have been taken after the caller waited for `free`.
    if (isHeld) return { kind: 'exists', key, exists: false }
    return unchanged(key, revision)
  }

  /** Waits until the type is free in the view. */
  free(type: string): Promise<void> {
    return untilReleased(this.#core, type, () => held(type))
  }

  /**
   * Runs `act` while this node holds the type. The commit of `act` ends the hold with `release`. If
   * `act` loses a race or fails, the hold is ended here.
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

  /** Takes the type, and waits until the view has all earlier writes. */
  async #take(type: string): Promise<Hold | Lost> {
    await this.free(type)
    const key = holdKey(type)
    const compares = [this.isAsSeen(type)]
    return this.#leases.use(async (lease) => {
      const then: Operation[] = [{ kind: 'put', key, value: HELD, lease }]
      const revision = await commitOrLose(this.#core, { compares, then })
      if (revision instanceof Lost) return revision
      if (!(await this.#core.waitForView(revision))) {
        throw unavailable('This node does not receive changes at present; ask another node.')
      }
      return {
        type,
        lease,
        compare: unchanged(key, revision),
        release: { kind: 'put', key, value: FREE },
      }
    })
  }

  /** Ends a hold without a write. If that fails, the hold ends with its lease. */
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

/** Waits until a hold has ended in the view. Rejects with `late()` if the view stops changing before. */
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
