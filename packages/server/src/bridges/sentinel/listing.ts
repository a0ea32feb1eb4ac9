/**
 * The machines of an application: those in the instance plane, and unhealthy ones, which only the
 * catalog contains.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { SentinelMachines, StoredMachine } from '../../catalog/index.ts'
import type { InstancePlane, ShownInstance } from '../../instances/index.ts'
import { silentSinceMs, type HealthOptions } from './health.ts'
import { addressOf, recordOf, SENTINEL_ENV, type Heartbeat } from './machine.ts'

export interface ListedMachine extends Heartbeat {
  readonly isHealthy: boolean
  /** Epoch milliseconds. Only the home of a healthy machine knows it exactly. */
  readonly lastHeartbeatMs: number
}

export interface ListingOptions {
  readonly instances: Pick<InstancePlane, 'instance' | 'list' | 'snapshot'>
  readonly stored: Pick<SentinelMachines, 'apps'>
  readonly clock: Pick<Clock, 'wallMs'>
  readonly health: () => HealthOptions
  /** Whether a machine that is missing in the plane would have sent a heartbeat by now. */
  readonly hasListened: () => boolean
}

export class Listing {
  readonly #options: ListingOptions

  constructor(options: ListingOptions) {
    this.#options = options
  }

  /** The names of all applications, sorted. */
  apps(): readonly string[] {
    const { instances, stored } = this.#options
    const apps = new Set(stored.apps.keys())
    for (const { service } of instances.list({ env: SENTINEL_ENV, isOwn: true })) apps.add(service)
    return Array.from(apps).sort()
  }

  /** Sorted by address and port. Empty for an unknown application. */
  machines(app: string): readonly ListedMachine[] {
    const { instances, stored } = this.#options
    const health = this.#options.health()
    const records = stored.apps.get(app)
    const machines = new Map<string, ListedMachine>()
    const add = (id: string, state: Omit<ListedMachine, 'app' | 'ip' | 'port'>) => {
      const address = addressOf(id)
      if (address) machines.set(id, { app, ...address, ...state })
    }
    for (const [id, machine] of records ?? []) add(id, this.#missing(machine, health))
    for (const shown of instances.snapshot({ env: SENTINEL_ENV, service: app }).own) {
      add(shown.id, this.#present(shown, records?.get(shown.id), health))
    }
    return Array.from(machines.values()).sort(byAddress)
  }

  #missing(
    { hostname, appType, version, seenAtMs }: StoredMachine,
    { unhealthyAfterMs }: HealthOptions,
  ) {
    const { clock, hasListened } = this.#options
    const record = { hostname, appType, version }
    if (seenAtMs !== undefined) return { ...record, isHealthy: false, lastHeartbeatMs: seenAtMs }
    // It was healthy before this node started, or has just become unhealthy.
    const isHealthy = !hasListened()
    const silentMs = isHealthy ? 0 : unhealthyAfterMs
    return { ...record, isHealthy, lastHeartbeatMs: clock.wallMs() - silentMs }
  }

  #present(shown: ShownInstance, stored: StoredMachine | undefined, health: HealthOptions) {
    const { instances, clock } = this.#options
    const seenAtMs = silentSinceMs(shown, stored, health)
    const record = recordOf(shown)
    if (seenAtMs !== undefined) return { ...record, isHealthy: false, lastHeartbeatMs: seenAtMs }
    const isHome = shown.record.life.home.node === health.node
    const { service, zone, id } = shown
    const ref = { env: service.env, service: service.name, zone, id }
    const renewedAtMs = isHome ? instances.instance(ref).lastRenewedAtMs : undefined
    return { ...record, isHealthy: true, lastHeartbeatMs: renewedAtMs ?? clock.wallMs() }
  }
}

function byAddress(left: ListedMachine, right: ListedMachine): number {
  if (left.ip !== right.ip) return left.ip < right.ip ? -1 : 1
  return left.port - right.port
}
