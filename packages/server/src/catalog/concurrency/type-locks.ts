/**
 * Locks on resource types. A node locks a type while it writes more resources at once than a
 * commit can compare, or while it changes the type's description. Every other write compares the
 * lock's key, so no node can change anything of that type in the meantime. Releasing the lock also
 * changes the key, so writers that read the view earlier have to retry.
 *
 * The key is attached to a lease of a few seconds, so the lock expires soon if the holder stops.
 *
 * @module
 */

import { failureFacts, RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { Compare, Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { typeLockKey } from '../key-schema.ts'
import { TYPE_LOCK_MS, READ_WAIT_MS } from '../limits.ts'
import { commitOrLose, Lost } from './lost-races.ts'
import { shuttingDown, unavailable } from '../refusals.ts'
import { RequestLeases } from '../idempotency/request-leases.ts'

/** A type that this node has locked. */
export interface TypeLock {
  readonly type: string
  readonly lease: number
  /** A compare that succeeds while the lock lasts. */
  readonly compare: Compare
  /**
   * The operation that releases the lock. It belongs in the commit for which the lock was taken.
   */
  readonly release: Operation
}

const LOCKED = new Uint8Array(Buffer.from('held'))
const FREE = new Uint8Array(Buffer.from('free'))
const SHARED_MS = 1_000

export class TypeLocks {
  readonly #core: CatalogCore
  readonly #leases: RequestLeases

  constructor(core: CatalogCore) {
    this.#core = core
    const { engine, clock } = core.options
    this.#leases = new RequestLeases({ engine, clock, keptMs: TYPE_LOCK_MS, sharedMs: SHARED_MS })
  }

  /**
   * Returns a compare that succeeds if the type is not locked, and has not been locked since the view
   * was read.
   */
  isAsSeen(type: string): Compare {
    const { revision, isLocked } = this.#core.tables.types.lock(type)
    const key = typeLockKey(type)
    // The type may have been taken after the caller waited for `free`.
    if (isLocked) return { kind: 'exists', key, exists: false }
    return unchanged(key, revision)
  }

  /** Waits until the view shows that the type is not locked. */
  free(type: string): Promise<void> {
    return untilReleased(this.#core, type, () => locked(type))
  }

  /**
   * Runs `act` while this node has locked the type. `act` must include `lock.release` in its commit. If
   * `act` loses a race or fails, this method releases the lock.
   */
  async during<T>(type: string, act: (lock: TypeLock) => Promise<T | Lost>): Promise<T | Lost> {
    const lock = await this.#take(type)
    if (lock instanceof Lost) return lock
    const answer = await act(lock).catch(async (error: unknown) => {
      await this.#release(lock)
      throw error
    })
    if (answer instanceof Lost) await this.#release(lock)
    return answer
  }

  /** Acquires the lock on a type, and waits until the view has all earlier writes. */
  async #take(type: string): Promise<TypeLock | Lost> {
    await this.free(type)
    const key = typeLockKey(type)
    const compares = [this.isAsSeen(type)]
    return this.#leases.use(async (lease) => {
      const then: Operation[] = [{ kind: 'put', key, value: LOCKED, lease }]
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
   * Releases a lock without writing anything else. If that fails, the lock expires with its lease.
   */
  async #release({ compare, release }: TypeLock): Promise<void> {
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
 * Waits until the view shows that a lock has been released. Rejects with `late()` if the view stops
 * changing before then.
 */
export async function untilReleased(
  core: CatalogCore,
  name: string,
  late: () => RegistryError,
): Promise<void> {
  while (core.tables.types.lock(name).isLocked) {
    const end = await core.waiters.wait(core.view.revision + 1, READ_WAIT_MS)
    if (end === 'stopped') throw shuttingDown()
    if (end === 'late') throw late()
  }
}

function locked(type: string): RegistryError {
  const message = `Another client is writing many resources of the type "${type}"; try again.`
  return new RegistryError('unavailable', message, { details: { type } })
}
