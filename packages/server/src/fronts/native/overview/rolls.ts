/**
 * The roll calls of services as JSON, encoded once per change and shared by all viewers.
 *
 * @module
 */

import type { ServiceRoll } from '@rollcall/protocol'
import { serviceKeyText, type Instances, type ServiceKey } from '../../../operations/index.ts'
import { presentProtection } from '../../shared/present-instance.ts'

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
    const roll: ServiceRoll = {
      env,
      service,
      revision,
      changedAt,
      protected: presentProtection(snapshot.protected),
      versions,
      groups,
      gone,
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
