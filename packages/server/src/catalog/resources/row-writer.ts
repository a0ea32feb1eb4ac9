import { limitExceeded } from '@rollcall/protocol/errors'
import { Slices } from '@rollcall/runtime'
import type { Written } from '../catalog-core.ts'
import { COMMIT_LIMITS, type Compare } from '../engine.ts'
import { checkCommit } from '../engine/check-commit.ts'
import type { Hold, Holds } from '../concurrency/holds.ts'
import { FAMILY } from '../key-schema.ts'
import { commitOrLose, Lost, untilWon } from '../concurrency/lost-races.ts'
import { guardHosts } from '../machines/host-guards.ts'
import { presentRow, type Resource } from './present-row.ts'
import type { WriteQueue } from '../concurrency/write-queue.ts'
import { checkType } from './resource-checks.ts'
import { RowAttempt, type RowAttemptOptions, type RowWrite } from './row-attempt.ts'

export interface ResourceWritten extends Written {
  readonly resources: readonly Resource[]
}

export interface RowWriterOptions extends RowAttemptOptions {
  readonly queue: WriteQueue
  readonly holds: Holds
}

/**
 * The write needs more compares than a commit may have, or depends on something that no compare can
 * check. So it needs a hold.
 */
const TOO_WIDE = Symbol('too wide')

/**
 * Runs the writes of resources. Each creates a draft based on the view, and one commit that
 * compares what the draft depends on.
 */
export class RowWriter {
  readonly #options: RowWriterOptions

  constructor(options: RowWriterOptions) {
    this.#options = options
  }

  async write(write: RowWrite): Promise<ResourceWritten> {
    checkType(write.type)
    const { core, queue, holds } = this.#options
    const { type } = write
    const exclusive = write.objects.map((name) => `${type}/${name}`)
    const answer = await queue.run({ shared: [type], exclusive }, () =>
      untilWon(core, type, async () => {
        await holds.free(type)
        return this.#tryOnce(write)
      }),
    )
    if (answer !== TOO_WIDE) return answer
    return queue.run({ exclusive: [type] }, () =>
      untilWon(core, type, async () => {
        const hold = await holds.take(type)
        return hold instanceof Lost ? hold : this.#tryHeld(write, hold)
      }),
    )
  }

  /** Runs a write in slices, without a hold and without its commit. Rejects as the write would. */
  async rehearse(write: RowWrite): Promise<void> {
    checkType(write.type)
    const slices = new Slices(this.#options.core.options.clock)
    const attempt = new RowAttempt(this.#options, write)
    for (const _ of attempt.steps()) if (slices.isOver()) await slices.pause()
    const places = attempt.plan.places(this.#options.core.tables.namespaces) ?? []
    checkPlaces(places)
    checkCommit({ compares: places, then: attempt.plan.operations })
  }

  /** Runs without a pause, so that the compares match the draft. */
  async #tryOnce(write: RowWrite): Promise<ResourceWritten | Lost | typeof TOO_WIDE> {
    const { core, holds } = this.#options
    const attempt = new RowAttempt(this.#options, write)
    // Run a short write completely, so that it is rejected before a hold is taken.
    for (const _ of attempt.steps()) if (attempt.isLong) return TOO_WIDE
    if (attempt.needsHold) return TOO_WIDE
    const places = attempt.plan.places(core.tables.namespaces)
    if (!places) return new Lost(core.view.revision)
    const { seen, operations } = attempt.plan
    const changes = write.family === FAMILY.resource ? attempt.draft.changes() : []
    const hosts = guardHosts(core, changes, { isClaimChecked: write.hosts !== undefined })
    const compares = [holds.isAsSeen(write.type), ...places, ...seen, ...hosts.compares]
    if (compares.length > COMMIT_LIMITS.compares) return TOO_WIDE
    const revision = await commitOrLose(core, {
      compares,
      then: [...operations, ...hosts.operations, ...write.receipt],
    })
    return revision instanceof Lost ? revision : this.#answer(attempt, revision)
  }

  /** Releases the type in any case. */
  async #tryHeld(write: RowWrite, hold: Hold): Promise<ResourceWritten | Lost> {
    const { core, holds } = this.#options
    try {
      const attempt = await this.#attemptHeld(write)
      const places = attempt?.plan.places(core.tables.namespaces)
      if (!attempt || !places) {
        await holds.release(hold)
        return new Lost(core.view.revision)
      }
      checkPlaces(places)
      const compares = [hold.compare, ...places]
      const then = [...attempt.plan.operations, hold.release, ...write.receipt]
      const revision = await commitOrLose(core, { compares, then })
      if (!(revision instanceof Lost)) return this.#answer(attempt, revision)
      await holds.release(hold)
      return revision
    } catch (error) {
      await holds.release(hold)
      throw error
    }
  }

  /** Runs in slices. The hold keeps the type unchanged on all nodes. Undefined: a path has changed. */
  async #attemptHeld(write: RowWrite): Promise<RowAttempt | undefined> {
    const { core } = this.#options
    const slices = new Slices(core.options.clock)
    const attempt = new RowAttempt(this.#options, write)
    for (const _ of attempt.steps()) {
      if (!slices.isOver()) continue
      await slices.pause()
      if (!attempt.isAsSeen) return undefined
    }
    return attempt
  }

  async #answer({ draft, answered }: RowAttempt, revision: number): Promise<ResourceWritten> {
    const { core } = this.#options
    // Start the slice here: the view applies the commit in the same turn in which this continues.
    const slices = new Slices(core.options.clock)
    const isBehind = !(await core.waitForView(revision))
    const resources: Resource[] = []
    for (const { row, path } of answered) {
      resources.push(presentRow(row, path, draft.revisionOf(row) ?? revision))
      if (slices.isOver()) await slices.pause()
    }
    return { resources, revision, isBehind }
  }
}

/** One compare is left for the hold. */
function checkPlaces({ length }: readonly Compare[]): void {
  const limit = COMMIT_LIMITS.compares - 1
  if (length > limit) throw limitExceeded('namespaces in one write', limit, length)
}
