/**
 * Adds previously known instances to an incomplete list, so that a node that lacks instances does
 * not make them disappear.
 *
 * @module
 */

import {
  zoneAndIdOf,
  type ChangeEvent,
  type Instance,
  type SnapshotEvent,
} from '@rollcall/protocol'

/** Returns `received` itself when it contains all known instances. */
export function withMissing(received: Instance[], known: Iterable<Instance>): Instance[] {
  const places = new Set(received.map(zoneAndIdOf))
  const missing = [...known].filter((instance) => !places.has(zoneAndIdOf(instance)))
  return missing.length === 0 ? received : [...received, ...missing]
}

/** Keeps the instances that a watch has delivered. */
export class WatchedInstances {
  readonly #services = new Map<string, Map<string, Instance>>()
  #isComplete = true
  #isPatched = false

  /** `known`: instances from an earlier watch. */
  constructor(known: readonly Instance[] = []) {
    for (const instance of known) {
      const instances = this.#services.get(instance.service) ?? new Map<string, Instance>()
      this.#services.set(instance.service, instances.set(zoneAndIdOf(instance), instance))
    }
  }

  /**
   * True if a snapshot of this connection lacked known instances, which were added. Those instances
   * may be gone by now.
   */
  get isPatched(): boolean {
    return this.#isPatched
  }

  /** Call this for each new connection. */
  connected(isComplete: boolean): void {
    this.#isComplete = isComplete
    this.#isPatched = false
  }

  /**
   * Records a snapshot and returns it. If it is incomplete, adds the known instances that it lacks.
   */
  snapshot(event: SnapshotEvent): SnapshotEvent {
    const known = this.#isComplete ? undefined : this.#services.get(event.service)
    const instances = withMissing(event.instances, known?.values() ?? [])
    this.#services.set(event.service, new Map(instances.map((each) => [zoneAndIdOf(each), each])))
    if (instances === event.instances) return event
    this.#isPatched = true
    return { ...event, instances }
  }

  change({ service, upserted, removed }: ChangeEvent): void {
    const known = this.#services.get(service)
    for (const instance of upserted) known?.set(zoneAndIdOf(instance), instance)
    for (const place of removed) known?.delete(zoneAndIdOf(place))
  }
}
