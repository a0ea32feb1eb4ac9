/**
 * Chooses the node that checks the leases: the one that holds a short etcd lease with a fixed id.
 * This only saves work. It is safe if several nodes check at once, or if etcd ends that lease early.
 *
 * @module
 */

import type { EtcdClient } from '../client/etcd-client.ts'
import { asRefusal, EtcdFailure } from '../client/etcd-failure.ts'
import { METHODS } from '../client/methods.ts'
import type { KeepAliveAnswer } from './keep-alive-stream.ts'

/** The shortest ttl that etcd grants by default. */
const TTL_S = 2
/** A node that stops does not wait for an unreachable etcd. */
const RESIGN_WITHIN_MS = 300

export interface ExpiryRoleOptions {
  readonly client: EtcdClient
  /** The id of the lease in etcd. */
  readonly lease: string
  readonly renew: (lease: string) => Promise<KeepAliveAnswer>
}

export class ExpiryRole {
  readonly #options: ExpiryRoleOptions
  /** A full etcd grants no lease, so all nodes then share the role. */
  #state: 'standby' | 'held' | 'shared' = 'standby'

  constructor(options: ExpiryRoleOptions) {
    this.#options = options
  }

  get isMine(): boolean {
    return this.#state !== 'standby'
  }

  /** Keeps the role, or takes it if it is vacant. Returns etcd's term. Rejects with a `RegistryError`. */
  async claim(): Promise<number> {
    const { client, lease, renew } = this.#options
    if (this.#state === 'held') {
      const { seconds, term } = await renew(lease)
      if (seconds > 0) return Number(term)
    }
    const { TTL, header } = await client.read(METHODS.timeToLive, { ID: lease, keys: false })
    this.#state = Number(TTL) < 0 ? await this.#take() : 'standby'
    return Number(header?.raft_term ?? 0)
  }

  /** Call this after a time without claims, since the lease may belong to another node by now. */
  forget(): void {
    this.#state = 'standby'
  }

  /** Lets another node take over at once. If that fails, the lease expires. */
  async resign(): Promise<void> {
    const { client, lease } = this.#options
    const isHeld = this.#state === 'held'
    this.forget()
    try {
      if (isHeld) await client.call(METHODS.revoke, { ID: lease }, RESIGN_WITHIN_MS)
    } catch (error) {
      if (!(error instanceof EtcdFailure)) throw error
    }
  }

  async #take(): Promise<'standby' | 'held' | 'shared'> {
    const { client, lease } = this.#options
    try {
      await client.call(METHODS.grant, { ID: lease, TTL: TTL_S })
      return 'held'
    } catch (error) {
      if (error instanceof EtcdFailure && error.kind === 'lease_exists') return 'standby'
      if (error instanceof EtcdFailure && error.kind === 'full') return 'shared'
      throw asRefusal(error)
    }
  }
}
