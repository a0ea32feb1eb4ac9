/**
 * Judges a run by the work that its members begin and end.
 *
 * @module
 */

import type { OwnShard } from '../../../client/src/work/work.ts'
import type { SimProcess } from '../../src/testing/simulation/sim-process.ts'

export interface Work {
  readonly member: string
  readonly shard: string
  readonly process: SimProcess
  readonly own: OwnShard
}

export class Owners {
  begun = 0
  readonly #running = new Set<Work>()
  /** A paused process cannot end its work in time. It has to check `isOwned` before it acts. */
  readonly #paused = new WeakSet<Work>()
  readonly #tokens = new Map<string, number>()
  /** The greatest number that was accepted as the checkpoint of each shard. */
  readonly #saved = new Map<string, number>()

  /** Returns the violations that the begin of this work causes. */
  begin(work: Work): string[] {
    const { member, shard, own } = work
    const found = this.of(shard).map(
      (other) => `two owners: ${member} begins shard ${shard} while ${other.member} works on it`,
    )
    const last = this.#tokens.get(shard) ?? 0
    if (own.token <= last)
      found.push(`token: ${member} begins shard ${shard} with ${own.token} after ${last}`)
    const [read, saved = 0] = [
      Number(new TextDecoder().decode(own.checkpoint)),
      this.#saved.get(shard),
    ]
    if (read < saved)
      found.push(`checkpoint: ${member} begins shard ${shard} at ${read} after ${saved}`)
    this.#tokens.set(shard, own.token)
    this.#running.add(work)
    this.begun += 1
    return found
  }

  saved(shard: string, item: number): void {
    this.#saved.set(shard, Math.max(item, this.#saved.get(shard) ?? 0))
  }

  end(work: Work): void {
    this.#running.delete(work)
  }

  pause(process: SimProcess): void {
    for (const work of this.#running) if (work.process === process) this.#paused.add(work)
  }

  /** Returns the work that may act on a shard now. */
  of(shard: string): Work[] {
    const mayAct = (work: Work) =>
      !work.process.isDead && (work.own.isOwned || !this.#paused.has(work))
    return [...this.#running].filter((work) => work.shard === shard && mayAct(work))
  }
}
