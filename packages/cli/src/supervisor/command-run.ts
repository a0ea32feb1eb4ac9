/**
 * Decides when the processes of one run of a command are stopped and killed.
 *
 * @module
 */

import { systemClock, type Logger } from '@rollcall/runtime'
import { formatDuration } from '../options/durations.ts'
import type { ProcessRow } from './process-table.ts'
import { TERMINATE, type Delivery, type ProcessTree } from './process-tree.ts'

/**
 * SIGKILL is sent this long before the safety margin ends, to allow for a late timer and for the
 * kill to take effect.
 */
const KILL_TAKES_MS = 500
const NAMES_SHOWN = 5

/** The lock, lead, shard or lease under which a command runs. */
export interface Held {
  /** Aborts when the command must stop in an orderly way. */
  readonly signal?: AbortSignal
  /** Aborts when another owner may begin within `marginMs`. */
  readonly lost: AbortSignal
  readonly marginMs: number
}

export interface RunOptions {
  readonly held: Held | undefined
  readonly graceMs: number
  readonly log: Logger
}

export class CommandRun implements Disposable {
  readonly tree: ProcessTree
  readonly #options: RunOptions
  readonly #timers: (() => void)[] = []
  #isKilled = false

  constructor(tree: ProcessTree, options: RunOptions) {
    this.tree = tree
    this.#options = options
    options.held?.signal?.addEventListener('abort', this.#terminate)
    options.held?.lost.addEventListener('abort', this.#hurry)
  }

  /** Sends a signal to all processes. The grace period starts with the first signal. */
  stop(delivery?: Delivery): Promise<void> {
    const { graceMs } = this.#options
    if (!this.tree.isStopping) {
      const reason = `It has not exited within ${formatDuration(graceMs)}. --grace sets this time.`
      this.#killIn(graceMs, reason)
    }
    return this.tree.stop(delivery)
  }

  /** Resolves when no process runs, or when only those run that the command has left on purpose. */
  async finish(): Promise<void> {
    const { tree } = this
    // The other commands of a pipeline may be about to end.
    const mayHaveLeft = !tree.isStopping && (await tree.members()).length > 0
    const left = mayHaveLeft ? await tree.members() : []
    if (tree.isStopping) await tree.stop()
    else if (left.length > 0) {
      const reason = `${namesOf(left)}. They are no longer supervised; end a script with "wait" if they belong to its work.`
      this.#options.log.warn({ reason }, 'the command has left processes running')
    }
  }

  [Symbol.dispose](): void {
    const { held } = this.#options
    held?.signal?.removeEventListener('abort', this.#terminate)
    held?.lost.removeEventListener('abort', this.#hurry)
    for (const cancel of this.#timers) cancel()
  }

  readonly #terminate = (): void => {
    if (!this.tree.isStopping) void this.stop(TERMINATE)
  }

  readonly #hurry = (): void => {
    this.#terminate()
    const leftMs = (this.#options.held?.marginMs ?? 0) - KILL_TAKES_MS
    const reason = `It has lost what it held, and had ${formatDuration(Math.round(leftMs))} to stop. A longer --ttl gives more time.`
    this.#killIn(leftMs, reason)
  }

  #killIn(ms: number, reason: string): void {
    const kill = () => {
      if (this.#isKilled) return
      this.#isKilled = true
      this.tree.kill()
      this.#options.log.warn({ reason }, 'killing the command')
    }
    this.#timers.push(systemClock.after(ms, kill))
  }
}

function namesOf(rows: readonly ProcessRow[]): string {
  const shown = rows.slice(0, NAMES_SHOWN).map(({ name, pid }) => `${name} (${pid})`)
  const more = rows.length - shown.length
  return more > 0 ? `${shown.join(', ')} and ${more} more` : shown.join(', ')
}
