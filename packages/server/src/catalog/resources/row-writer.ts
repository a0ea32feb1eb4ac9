import { checkLimit } from '@rollcall/protocol/errors'
import { Slices } from '@rollcall/runtime'
import type { WriteOutcome } from '../catalog-core.ts'
import { COMMIT_LIMITS, type Commit, type Compare } from '../engine.ts'
import { checkCommit } from '../engine/check-commit.ts'
import type { TypeLock } from '../concurrency/type-locks.ts'
import { FAMILY } from '../key-schema.ts'
import { Lost, untilWon } from '../concurrency/lost-races.ts'
import { guardHosts } from '../machines/host-guards.ts'
import type { TreeParts } from '../namespaces/tree-parts.ts'
import { presentRow, type Resource } from './resource-record.ts'
import { checkType } from './resource-checks.ts'
import { RowAttempt, type RowWrite } from './row-attempt.ts'

export interface ResourceWritten extends WriteOutcome {
  readonly resources: readonly Resource[]
  /** The property that is the primary key of their type. */
  readonly primaryKey?: string | undefined
}

export interface RowParts extends TreeParts {
  readonly writer: RowWriter
}

/**
 * The write needs more compares than a commit may have, or depends on something that no compare can
 * check. So it needs a lock.
 */
const TOO_WIDE = Symbol('too wide')

/**
 * Runs the writes of resources. Each creates a draft based on the view, and one commit that
 * compares what the draft depends on.
 */
export class RowWriter {
  readonly #parts: TreeParts

  constructor(parts: TreeParts) {
    this.#parts = parts
  }

  async write(write: RowWrite): Promise<ResourceWritten> {
    checkType(write.type)
    const { core, queue, typeLocks } = this.#parts
    const { type } = write
    const exclusive = write.objects.map((name) => `${type}/${name}`)
    const answer = await queue.run({ shared: [type], exclusive }, () =>
      untilWon(core, type, async () => {
        await typeLocks.free(type)
        return this.#tryOnce(write)
      }),
    )
    if (answer !== TOO_WIDE) return answer
    return queue.run({ exclusive: [type] }, () =>
      untilWon(core, type, () => typeLocks.during(type, (lock) => this.#tryLocked(write, lock))),
    )
  }

  /** Runs a write in slices, without a lock and without its commit. Rejects as the write would. */
  async rehearse(write: RowWrite): Promise<void> {
    checkType(write.type)
    const slices = new Slices(this.#parts.core.options.clock)
    const attempt = new RowAttempt(this.#parts, write)
    for (const _ of attempt.steps()) if (slices.isOver()) await slices.pause()
    const places = attempt.plan.places(this.#parts.core.tables.namespaces) ?? []
    checkPlaces(places)
    checkCommit({ compares: places, then: attempt.plan.operations })
  }

  /** Runs without a pause, so that the compares match the draft. */
  async #tryOnce(write: RowWrite): Promise<ResourceWritten | Lost | typeof TOO_WIDE> {
    const { core, typeLocks } = this.#parts
    const attempt = new RowAttempt(this.#parts, write)
    // Run a short write completely, so that it is rejected before a lock is taken.
    for (const _ of attempt.steps()) if (attempt.isLong) return TOO_WIDE
    if (attempt.needsLock) return TOO_WIDE
    const places = attempt.plan.places(core.tables.namespaces)
    if (!places) return new Lost(core.view.revision)
    const { seen, operations } = attempt.plan
    const changes = write.family === FAMILY.resource ? attempt.draft.changes() : []
    const hosts = guardHosts(core, changes, { isClaimChecked: write.hosts !== undefined })
    const compares = [typeLocks.isAsSeen(write.type), ...places, ...seen, ...hosts.compares]
    if (compares.length > COMMIT_LIMITS.compares) return TOO_WIDE
    const then = [...operations, ...hosts.operations, ...write.receipt]
    return this.#commit({ compares, then }, write, attempt)
  }

  /** Releases the type in any case. */
  async #tryLocked(write: RowWrite, lock: TypeLock): Promise<ResourceWritten | Lost> {
    const { core } = this.#parts
    const attempt = await this.#attemptLocked(write)
    const places = attempt?.plan.places(core.tables.namespaces)
    if (!attempt || !places) return new Lost(core.view.revision)
    checkPlaces(places)
    const compares = [lock.compare, ...places]
    const then = [...attempt.plan.operations, lock.release, ...write.receipt]
    return this.#commit({ compares, then }, write, attempt)
  }

  async #commit(
    commit: Commit,
    { author, family, type }: RowWrite,
    attempt: RowAttempt,
  ): Promise<ResourceWritten | Lost> {
    const lists = [{ family, type, changes: attempt.written }]
    const revision = await this.#parts.recorder.commit(commit, { author, lists })
    return revision instanceof Lost ? revision : this.#answer(attempt, revision)
  }

  /**
   * Builds the attempt in time slices, while the lock keeps the type unchanged on all nodes.
   * Returns undefined if a namespace path changed meanwhile.
   */
  async #attemptLocked(write: RowWrite): Promise<RowAttempt | undefined> {
    const { core } = this.#parts
    const slices = new Slices(core.options.clock)
    const attempt = new RowAttempt(this.#parts, write)
    for (const _ of attempt.steps()) {
      if (!slices.isOver()) continue
      await slices.pause()
      if (!attempt.isAsSeen) return undefined
    }
    return attempt
  }

  async #answer({ draft, answered }: RowAttempt, revision: number): Promise<ResourceWritten> {
    const { core } = this.#parts
    // Start the slice here: the view applies the commit in the same turn in which this continues.
    const slices = new Slices(core.options.clock)
    const isBehind = !(await core.waitForView(revision))
    const resources: Resource[] = []
    for (const { row, path } of answered) {
      resources.push(presentRow(row, path, draft.revisionOf(row) ?? revision))
      if (slices.isOver()) await slices.pause()
    }
    return { resources, primaryKey: draft.type.primaryKey, revision, isBehind }
  }
}

/** Limits the number of namespace compares, leaving one compare for the lock. */
function checkPlaces({ length }: readonly Compare[]): void {
  const limit = COMMIT_LIMITS.compares - 1
  checkLimit('namespaces in one write', limit, length)
}
