/**
 * Calls on a lease by its id in etcd. They are safe to repeat, and reject with a `RegistryError`.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol/errors'
import type { EtcdClient } from '../client/etcd-client.ts'
import type { Int64 } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import { leaseTimeOf, type LeaseTime } from './lease-margin.ts'

/** Returns undefined if the member does not know the lease. */
export async function readLeaseTime(client: EtcdClient, ID: Int64): Promise<LeaseTime | undefined> {
  return leaseTimeOf(await client.read(METHODS.timeToLive, { ID, keys: false }))
}

/** Revokes a lease, which may already have expired. */
export async function endLease(client: EtcdClient, ID: Int64): Promise<void> {
  await unlessCode('lease_not_found', () => client.read(METHODS.revoke, { ID }))
}
