/**
 * Decides whether this node may lack instances that are alive. Its lists are then marked, so that
 * clients keep what they know.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { COMPLETE_AFTER_MS } from '../constants.ts'
import type { Neighbours } from '../neighbours.ts'

/** Why instances may be missing. `starting`: they may not have arrived yet. `isolated`: this node is cut off. */
export type Gap =
  | { readonly reason: 'starting'; readonly forMs: number }
  | { readonly reason: 'isolated' }

export class Completeness {
  #sinceMs: number
  #isComplete = false
  /** The node has started without instances, and so have its peers, if it has any. */
  hasBegunEmpty = false

  constructor(nowMs: number) {
    this.#sinceMs = nowMs
  }

  /** Call this after a start, and after a stall in which this node missed changes. */
  startOver(nowMs: number): void {
    this.#sinceMs = nowMs
    this.#isComplete = false
    this.hasBegunEmpty = false
  }

  /** Call this while a boot copies records. Clients cannot register meanwhile, so that time does not count. */
  postpone(nowMs: number): void {
    this.#sinceMs = nowMs
  }

  /**
   * Call this when the node has copied the instances of its peers or, without peers, has loaded its
   * own instances.
   */
  complete(): void {
    this.#isComplete = true
  }

  /** Time since the start; undefined when the instances are complete. */
  startingForMs(nowMs: number): number | undefined {
    const forMs = nowMs - this.#sinceMs
    // By then, every client has renewed its instances or registered them again.
    if (forMs >= COMPLETE_AFTER_MS) this.#isComplete = true
    return this.#isComplete ? undefined : forMs
  }
}

/** The parts of the plane that determine whether its lists are complete. */
interface Parts {
  readonly completeness: Completeness
  readonly neighbours: Pick<Neighbours, 'isolation'>
  readonly time: { readonly lastMs: number }
}

/** Returns undefined when the instances of this node are complete. */
export function gapOf({ completeness, neighbours, time }: Parts): Gap | undefined {
  const forMs = completeness.startingForMs(time.lastMs)
  if (forMs !== undefined) return { reason: 'starting', forMs }
  return neighbours.isolation.isCutOff ? { reason: 'isolated' } : undefined
}

/** The plane, or its operations. */
interface Lists {
  readonly gapToPeers: Gap['reason'] | undefined
}

/**
 * Throws `unavailable` while the node may lack instances that its peers have. Call it before
 * returning a list that cannot be marked as incomplete: a client replaces its copy with any list
 * that it receives, but keeps its copy after an error.
 */
export function checkComplete({ gapToPeers: reason }: Lists): void {
  if (reason === undefined) return
  const message = `This node may lack instances, because it is ${reason}; ask another node, or try again.`
  throw new RegistryError('unavailable', message, { details: { reason } })
}

/**
 * Like `checkComplete`, for a client that may have no copy yet. A node that is cut off still
 * answers such a client, since the node has removed nothing and may be the last node running.
 */
export function checkStarted(lists: Lists): void {
  if (!hasStarted(lists)) checkComplete(lists)
}

/** Whether `checkStarted` would pass. Lists are not pushed to clients until this is true. */
export function hasStarted({ gapToPeers }: Lists): boolean {
  return gapToPeers !== 'starting'
}
