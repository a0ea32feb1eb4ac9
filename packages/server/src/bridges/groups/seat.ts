/**
 * Elects the node that coordinates the worker groups, so that nodes do not publish the same changes
 * at the same time. Groups are safe without the election, because each publication is conditional
 * on the previous publication.
 *
 * @module
 */

import { failureFacts, unlessCode } from '@rollcall/protocol'
import { withoutRepeats, type Actor, type ClockAndLog, type Logger } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'

export interface SeatOptions extends ClockAndLog {
  readonly node: string
  readonly catalog: Pick<Catalog, 'elections' | 'leases'>
  readonly hasWork: () => boolean
  /** An isolated node may lack instances, so it leaves the work to others. */
  readonly isIsolated: () => boolean
}

const ELECTION = 'node/groups'
/** No principal of an access file can have this name. */
const OWNER = 'node'
const TTL_MS = 5_000
const LOOK_EVERY_MS = 1_000

interface Candidacy {
  readonly lease: number
  readonly token: number
}

export class Seat implements Actor {
  readonly #options: SeatOptions
  readonly #log: Logger
  #place: Candidacy | undefined

  constructor(options: SeatOptions) {
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
  }

  /** The node that coordinates, as far as this node knows. */
  get holder(): string | undefined {
    const leader = this.#options.catalog.elections.leader(ELECTION)
    return leader && Buffer.from(leader.value).toString()
  }

  /** Whether this node coordinates. */
  get isOwn(): boolean {
    const { elections } = this.#options.catalog
    return this.#place !== undefined && elections.leader(ELECTION)?.token === this.#place.token
  }

  /** Campaigns in the election while there is work. Resolves after `signal` has aborted. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    while (await clock.sleep(LOOK_EVERY_MS, signal)) {
      await this.#look().catch((error: unknown) => {
        this.#log.warn(failureFacts(error), 'could not renew the coordination of groups')
      })
    }
    await this.#leave().catch(() => {})
  }

  async #look(): Promise<void> {
    const { node, catalog, hasWork, isIsolated } = this.#options
    const { elections, leases } = catalog
    if (!hasWork()) return this.#leave()
    const isOwn = ({ token }: { readonly token: number }) => token === this.#place?.token
    const hasOthers = elections.queue(ELECTION).some((other) => !isOwn(other))
    if (hasOthers && isIsolated()) return this.#leave()
    const renewed = await this.#renewed()
    // After a restore, the lease may exist without the candidacy.
    if (renewed !== undefined && elections.queue(ELECTION).some(isOwn)) return
    const request = { ttlMs: TTL_MS, name: `groups ${node}`, owner: OWNER }
    const lease = renewed ?? (await leases.grant(request)).id
    // A node that has restarted may still be in the queue with its previous lease.
    const candidate = String(lease)
    const value = Buffer.from(node)
    const entered = await elections.campaign({ name: ELECTION, candidate, lease, value })
    this.#place = { lease, token: entered.token }
  }

  /**
   * Renews the lease and returns its id. Returns undefined if there is no lease or it has expired.
   */
  async #renewed(): Promise<number | undefined> {
    if (!this.#place) return undefined
    const { renewed } = await this.#options.catalog.leases.keepAlive([this.#place.lease])
    return renewed[0]?.id
  }

  async #leave(): Promise<void> {
    const place = this.#place
    this.#place = undefined
    if (!place) return
    await unlessCode('lease_not_found', () => this.#options.catalog.leases.revoke(place.lease))
  }
}
