/**
 * The roll calls of services as JSON, encoded once per change and shared by all viewers.
 *
 * @module
 */

import type { ServiceRoll, WarnedInstance } from '@rollcall/protocol'
import {
  checksOf,
  effectiveStatus,
  serviceKeyText,
  type Instances,
  type ServiceKey,
  type ShownInstance,
} from '../../../operations/index.ts'
import { presentProtection } from '../../shared/present-instance.ts'

const WARNINGS_MAX = 100
const NOTE_LENGTH = 200

export class Rolls {
  readonly #instances: Instances
  readonly #encoded = new Map<string, string>()
  /** Services with an instance that is gone. */
  readonly #expiring = new Map<string, { readonly key: ServiceKey; readonly atMs: number }>()

  constructor(instances: Instances) {
    this.#instances = instances
  }

  get(key: ServiceKey): string {
    const text = serviceKeyText(key)
    const known = this.#encoded.get(text)
    if (known !== undefined) return known
    const snapshot = this.#instances.snapshot(key)
    const { env, service, revision, changedAtMs: changedAt } = snapshot
    const { versions, groups, gone, expiresAtMs } = this.#instances.roll(key)
    const warnings = warningsOf(snapshot.instances)
    const roll: ServiceRoll = {
      env,
      service,
      revision,
      changedAt,
      protected: presentProtection(snapshot.protected),
      versions,
      groups,
      gone,
      ...(warnings.length > 0 && { warnings }),
    }
    const json = JSON.stringify(roll)
    if (groups.length > 0) this.#encoded.set(text, json)
    if (expiresAtMs < Infinity) this.#expiring.set(text, { key, atMs: expiresAtMs })
    return json
  }

  forget(text: string): void {
    this.#encoded.delete(text)
    this.#expiring.delete(text)
  }

  /** The services that have changed by time alone. */
  expired(wallMs: number): ServiceKey[] {
    return [...this.#expiring.values()].filter(({ atMs }) => atMs <= wallMs).map(({ key }) => key)
  }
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
