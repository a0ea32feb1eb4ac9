/**
 * Removes the protection policies of a service that has no instances.
 *
 * @module
 */

import { HORIZON_MS } from '../constants.ts'
import type { PlaneTime } from '../plane-time.ts'
import { POLICY_ID } from '../record/record.ts'
import type { Digest } from '../table/digest.ts'
import type { Entry, ServiceTable } from '../table/entry.ts'
import type { Table } from '../table/table.ts'
import type { TimingWheel } from '../liveness/timing-wheel.ts'

interface Parts {
  readonly table: Table
  readonly digest: Digest
  readonly wheel: TimingWheel<Entry>
  readonly time: PlaneTime
}

/** Drops the policies of a service if they are its only records. */
export function dropUnusedPolicies({ table, digest, time }: Parts, service: ServiceTable): void {
  const policies = service.withId(POLICY_ID)
  if (service.records !== policies.length) return
  for (const policy of policies) {
    digest.remove(policy, time.lastMs)
    table.drop(policy)
  }
}

/** Schedules the removal of a policy for a service without instances. Other policies are removed with the last instance. */
export function watchPolicy({ wheel, time }: Parts, entry: Entry): void {
  if (entry.id !== POLICY_ID || entry.service.records > entry.service.withId(POLICY_ID).length)
    return
  wheel.schedule(entry, time.lastMs + HORIZON_MS)
}
