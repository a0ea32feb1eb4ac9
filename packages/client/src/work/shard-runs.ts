/**
 * Runs the work on the shards of one membership. Each assignment starts and stops runs. Other
 * members get a shard only after its run has ended.
 *
 * @module
 */

import type { AssignmentView } from '@rollcall/protocol'

export type AssignedShard = AssignmentView['shards'][number]

export interface ShardRunsOptions {
  /** Aborts all runs. */
  readonly signal: AbortSignal
  /** Works on a shard until `signal` aborts. Must not reject. */
  readonly run: (shard: AssignedShard, signal: AbortSignal) => Promise<void>
  /** Called when a shard has left `stopping`. */
  readonly onEnd: () => void
}

interface Run {
  readonly shard: AssignedShard
  readonly stopping: AbortController
  readonly ended: Promise<void>
}

export class ShardRuns {
  readonly #options: ShardRunsOptions
  readonly #current = new Map<string, Run>()
  /** By shard, a promise that resolves when its stopped run has finished. */
  readonly #ending = new Map<string, Promise<void>>()

  constructor(options: ShardRunsOptions) {
    this.#options = options
    // One listener for all runs, since Node.js warns of more than ten.
    options.signal.addEventListener('abort', () => {
      for (const { stopping } of this.#current.values()) stopping.abort(options.signal.reason)
    })
  }

  /** The shards whose runs were stopped, and have not ended yet. */
  get stopping(): string[] {
    return [...this.#ending.keys()]
  }

  /** Starts and stops runs. After the abort of all runs, it starts none. */
  follow({ shards }: Pick<AssignmentView, 'shards'>): void {
    const wanted = new Map(shards.map((shard) => [shard.id, shard]))
    for (const run of this.#current.values()) {
      if (!isSame(run.shard, wanted.get(run.shard.id))) this.#stop(run)
    }
    if (this.#options.signal.aborted) return
    for (const shard of shards) if (!this.#current.has(shard.id)) this.#start(shard)
  }

  /** Stops all runs, and resolves when they have ended. */
  async stop(): Promise<void> {
    this.follow({ shards: [] })
    await Promise.all(this.#ending.values())
  }

  #start(shard: AssignedShard): void {
    const { signal, run } = this.#options
    const stopping = new AbortController()
    const before = this.#ending.get(shard.id)
    const work = async () => {
      await before
      if (!signal.aborted && !stopping.signal.aborted) await run(shard, stopping.signal)
    }
    this.#current.set(shard.id, { shard, stopping, ended: work() })
  }

  #stop({ shard: { id }, stopping, ended }: Run): void {
    this.#current.delete(id)
    stopping.abort(new Error(`Shard "${id}" goes to another member.`))
    const forgotten = ended.then(() => {
      if (this.#ending.get(id) !== forgotten) return
      this.#ending.delete(id)
      this.#options.onEnd()
    })
    this.#ending.set(id, forgotten)
  }
}

/** A new token means that another member may have had the shard since. */
function isSame(left: AssignedShard, right: AssignedShard | undefined): boolean {
  return left.token === right?.token && left.payload === right.payload
}
