/**
 * Caches each service's roll call as JSON, encoded once per change and shared by all viewers.
 *
 * @module
 */

import { zoneAndIdOf, type ServiceRoll, type WarnedInstance } from '@rollcall/protocol'
import {
  checksOf,
  effectiveStatus,
  serviceKeyText,
  type Instances,
  type OverdueService,
  type ServiceKey,
  type ShownInstance,
} from '../../../operations/index.ts'
import { presentProtection } from '../../shared/answers/present-instance.ts'

const WARNINGS_MAX = 100
const NOTE_LENGTH = 200

export class Rolls {
  readonly #instances: Instances
  readonly #encoded = new Map<string, string>()
  /**
   * The services whose roll call lists an instance that is gone, and when that roll call expires.
   */
  readonly #expiring = new Map<string, { readonly key: ServiceKey; readonly atMs: number }>()
  #overdue = new Map<string, OverdueService>()

  constructor(instances: Instances) {
    this.#instances = instances
  }

  get(key: ServiceKey): string {
    const text = serviceKeyText(key)
    const known = this.#encoded.get(text)
    if (known !== undefined) return known
    const snapshot = this.#instances.snapshot(key)
    const { env, service, revision, changedAtMs: changedAt } = snapshot
    const { expiresAtMs, ...call } = this.#instances.roll(key)
    const overdue = stillListed(this.#overdue.get(text), snapshot.instances)
    const warnings = warningsOf(this.#instances.snapshot(key).instances)
    const roll: ServiceRoll = {
      env,
      service,
      revision,
      changedAt,
      protected: presentProtection(snapshot.protected),
      ...call,
      ...(overdue && { overdue }),
      ...(warnings.length > 0 && { warnings }),
    }
    const json = JSON.stringify(roll)
    if (call.groups.length > 0) this.#encoded.set(text, json)
    if (expiresAtMs < Infinity) this.#expiring.set(text, { key, atMs: expiresAtMs })
    return json
  }

  forget(text: string): void {
    this.#encoded.delete(text)
    this.#expiring.delete(text)
  }

  /** Replaces the overdue instances, and returns the services for which they differ. */
  setOverdue(services: readonly OverdueService[]): ServiceKey[] {
    const before = this.#overdue
    const after = new Map(services.map((one) => [serviceKeyText(one), one]))
    this.#overdue = after
    return [...new Map([...before, ...after])]
      .filter(([text]) => membersOf(before.get(text)) !== membersOf(after.get(text)))
      .map(([, { env, service }]) => ({ env, service }))
  }

  /** Returns the services whose cached roll call has expired. */
  expired(wallMs: number): ServiceKey[] {
    return [...this.#expiring.values()].filter(({ atMs }) => atMs <= wallMs).map(({ key }) => key)
  }
}

function membersOf(overdue: OverdueService | undefined): string {
  return JSON.stringify([overdue?.count, overdue?.instances.map(({ zone, id }) => [zone, id])])
}

/**
 * Drops the overdue instances that were removed, or are now held by protection, since the last
 * survey.
 */
function stillListed(
  overdue: OverdueService | undefined,
  shown: Iterable<ShownInstance>,
): ServiceRoll['overdue'] {
  if (!overdue) return undefined
  const listed = new Set<string>()
  for (const one of shown) if (one.heldSinceMs === 0) listed.add(zoneAndIdOf(one))
  const instances = overdue.instances.filter((one) => listed.has(zoneAndIdOf(one)))
  const count = Math.min(listed.size, overdue.count - overdue.instances.length + instances.length)
  return count > 0 ? { count, instances } : undefined
}

function warningsOf(instances: Iterable<ShownInstance>): WarnedInstance[] {
  const warnings: WarnedInstance[] = []
  for (const { zone, id, record } of instances) {
    const { persistence } = record.content
    if (!persistence?.checks || effectiveStatus(record) !== 'up') continue
    const check = checksOf(persistence).find(({ status }) => status === 'warning')
    if (check) warnings.push({ zone, id, note: (check.note || check.id).slice(0, NOTE_LENGTH) })
    if (warnings.length === WARNINGS_MAX) break
  }
  return warnings
}
