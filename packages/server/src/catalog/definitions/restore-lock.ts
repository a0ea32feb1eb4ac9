/**
 * Blocks writes to definitions on all nodes during the last step of a restore, which copies some
 * definitions into the new content. The lock is a key in the old content, so it disappears when the
 * restore completes. If the restoring node stops, the lock expires with its lease.
 *
 * The key has the same format as a lock on a resource type, which backups and the views of all
 * releases already recognise.
 *
 * @module
 */

import { hasCode, unlessCode } from '@rollcall/protocol/errors'
import { start, type Clock } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { untilReleased } from '../concurrency/type-locks.ts'
import type { Commit, Compare, Engine } from '../engine.ts'
import { typeLockKey } from '../key-schema.ts'
import { TYPE_LOCK_MS } from '../limits.ts'
import { commitOrLose, Lost } from '../concurrency/lost-races.ts'
import { unavailable } from '../refusals.ts'

/** Cannot collide with a resource type, because no type name begins with `!`. */
const NAME = '!definitions'
const IS_FREE: Compare = { kind: 'exists', key: typeLockKey(NAME), exists: false }

export interface RestoreLock extends AsyncDisposable {
  /**
   * Renews the lock. Rejects with `unavailable` if it has expired, in which case definitions may
   * have changed.
   */
  confirm(): Promise<void>
}

export async function lockDefinitions(
  engine: Pick<Engine, 'leases' | 'commit'>,
  clock: Clock,
): Promise<RestoreLock> {
  const { id: lease } = await engine.leases.grant({ ttlMs: TYPE_LOCK_MS })
  const value = Buffer.from('held')
  await engine.commit({
    compares: [],
    then: [{ kind: 'put', key: typeLockKey(NAME), value, lease }],
  })
  const confirm = async (): Promise<void> => {
    const [renewed] = await engine.leases.keepAlive([lease])
    if (renewed) return
    throw unavailable('The node stalled at the end of the restore; nothing was changed. Try again.')
  }
  const renewing = start({
    async run(signal: AbortSignal): Promise<void> {
      while (await clock.sleep(TYPE_LOCK_MS / 5, signal)) await unlessCode('any', confirm)
    },
  })
  return {
    confirm,
    async [Symbol.asyncDispose](): Promise<void> {
      await renewing[Symbol.asyncDispose]()
      // Ignore failures: a completed restore has removed the lease, and if the engine is
      // unavailable, the lease expires by itself.
      await unlessCode('any', () => engine.leases.revoke(lease))
    },
  }
}

/**
 * Like `commitOrLose`, but the commit also fails while a restore has locked the definitions. It then
 * waits for the restore to finish before returning `Lost`, and rejects with `unavailable` if the
 * wait takes too long.
 */
export async function commitUnlessLocked(
  core: CatalogCore,
  commit: Commit,
): Promise<number | Lost> {
  const next = core.view.revision + 1
  const compares = [...commit.compares, IS_FREE]
  const result = await commitOrLose(core, { ...commit, compares }).catch((error: unknown) => {
    if (hasCode(error, 'generation_changed')) return new Lost(next)
    throw error
  })
  if (!(result instanceof Lost)) return result
  await core.waitForView(result.revision)
  await untilReleased(core, NAME, () =>
    unavailable('A backup is being restored; try again in a moment.'),
  )
  return result
}
