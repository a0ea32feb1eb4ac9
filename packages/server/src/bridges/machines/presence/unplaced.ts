/**
 * Decides what happens to a machine that has an instance but is in no namespace. The machine may be
 * new, or an operator may have removed it: an instance outlives the removal by up to its ttl. So
 * the machine is added only after a sign of life from the time in which it had no resources: a new
 * registration, or a heartbeat.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { instanceKeyOf, type InstancePlane, type ShownInstance } from '../../../instances/index.ts'

/** Marks the instances that stand for a report of lodastack's agent. */
export const REPORT_TAG = 'lodastack'
/**
 * A metadata key of a report. Its value `REVISION@NODE` says that the catalog of that node
 * contained the machine at that revision.
 */
export const PLACED_AT = 'placed'

/**
 * The maximum age of a registration that counts as new. An older registration that appears was
 * loaded from disk, or has arrived late from a peer.
 */
const NEW_FOR_MS = 30_000
/** The time of a heartbeat is accurate only to a tick of the instance plane. */
const MARGIN_MS = 1_000

export interface UnplacedOptions {
  readonly instances: Pick<InstancePlane, 'instance' | 'cancel' | 'place'>
  readonly catalog: { readonly isShared: boolean }
  readonly clock: Pick<Clock, 'wallMs'>
}

export class UnplacedMachines {
  readonly #options: UnplacedOptions
  readonly #startedAtMs: number
  /**
   * For each hostname, the time after which a heartbeat adds the machine. A new machine needs no
   * heartbeat.
   */
  readonly #since = new Map<string, number | 'new'>()

  constructor(options: UnplacedOptions) {
    this.#options = options
    this.#startedAtMs = options.clock.wallMs()
  }

  /** Records that the instance of a machine has appeared. */
  appeared({ id, record }: ShownInstance): void {
    const fromMs = Math.max(this.#startedAtMs, this.#options.clock.wallMs() - NEW_FOR_MS)
    if (record.content.registeredAtMs >= fromMs) this.#since.set(id, 'new')
  }

  /** Call it when the machine is in a namespace, or has no instance. */
  forget(hostname: string): void {
    this.#since.delete(hostname)
  }

  /** Forgets all machines that `isPresent` rejects. */
  keep(isPresent: (hostname: string) => boolean): void {
    for (const hostname of this.#since.keys()) if (!isPresent(hostname)) this.forget(hostname)
  }

  /**
   * Whether to add a machine that is in no namespace. A report already added its machine on the
   * node that received it. If that node is a peer with a separate catalog, this node may still have
   * to add the machine.
   */
  isAlive(shown: ShownInstance): boolean {
    const { tags, metadata } = shown.record.content
    const isFromPeer = metadata[PLACED_AT] !== undefined && this.#placedAt(shown) === undefined
    if (tags.includes(REPORT_TAG) && (!isFromPeer || this.#options.catalog.isShared)) return false
    const since = this.#since.get(shown.id) ?? this.#options.clock.wallMs()
    this.#since.set(shown.id, since)
    return since === 'new' || this.#renewedAtMs(shown) > since + MARGIN_MS
  }

  /**
   * Cancels the report of a removed machine. It does nothing if the view is older than `PLACED_AT`,
   * because such a view may not have received the machine yet.
   */
  dropReport(shown: ShownInstance, viewRevision: number): void {
    if ((this.#placedAt(shown) ?? Infinity) > viewRevision) return
    unlessGone(() => {
      this.#options.instances.cancel(instanceKeyOf(shown))
    })
  }

  /** Returns the revision in `PLACED_AT`, or undefined unless this node received the report. */
  #placedAt({ record }: ShownInstance): number | undefined {
    const { tags, metadata } = record.content
    const [, revision, node] = /^(\d+)@(.*)$/.exec(metadata[PLACED_AT] ?? '') ?? []
    const isOwn = tags.includes(REPORT_TAG) && node === this.#options.instances.place.node
    return isOwn ? Number(revision) : undefined
  }

  /** Only the node that receives the heartbeats knows their time. */
  #renewedAtMs(shown: ShownInstance): number {
    return (
      unlessGone(() => this.#options.instances.instance(instanceKeyOf(shown)).lastRenewedAtMs) ?? 0
    )
  }
}

/**
 * Returns undefined if the call finds no instance, for example because the instance is gone but its
 * removal has not been reported yet.
 */
export function unlessGone<T>(call: () => T): T | undefined {
  return unlessCode('instance_not_found', call)
}
