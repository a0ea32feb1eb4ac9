/**
 * Lists the machines of an application: those in the instance plane, and the unhealthy machines
 * that only the catalog contains.
 *
 * @module
 */

import { compareText, type Clock } from '@rollcall/runtime'
import { originalName, type SentinelAppList } from '@rollcall/protocol'
import type { SentinelMachines, StoredMachine, SentinelRuleSets } from '../../catalog/index.ts'
import { instanceKeyOf, type InstancePlane, type ShownInstance } from '../../instances/index.ts'
import {
  silentSinceMs,
  machineAddressOf,
  recordOf,
  SENTINEL_ENV,
  sentinelIdOf,
  type HealthOptions,
  type Heartbeat,
} from './machine.ts'

export interface ListedMachine extends Heartbeat {
  readonly isHealthy: boolean
  /**
   * The time of the last heartbeat, in epoch milliseconds. For a healthy machine, only its home
   * knows the exact time.
   */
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

export class AppListing {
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

  /**
   * Returns the machines sorted by address and port. The list is empty for an unknown application.
   */
  machines(app: string): readonly ListedMachine[] {
    const { instances, stored } = this.#options
    const health = this.#options.health()
    const records = stored.apps.get(app)
    const machines = new Map<string, ListedMachine>()
    const add = (id: string, state: Omit<ListedMachine, 'app' | 'ip' | 'port'>) => {
      const address = machineAddressOf(id)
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
    // The machine was healthy before this node started, or has only just become unhealthy.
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
    const renewedAtMs = isHome
      ? instances.instance(instanceKeyOf(shown)).lastRenewedAtMs
      : undefined
    return { ...record, isHealthy: true, lastHeartbeatMs: renewedAtMs ?? clock.wallMs() }
  }
}

function byAddress(left: ListedMachine, right: ListedMachine): number {
  return compareText(left.ip, right.ip) || left.port - right.port
}

export type AppSummary = SentinelAppList['apps'][number]

export interface AppQuery {
  /** Each word must be in the name of the application, or in the address or name of one machine. */
  readonly search: string
  /** The last application of the previous page. */
  readonly after?: string | undefined
  /** Applications for which it returns false are omitted. */
  readonly among?: ((app: string) => boolean) | undefined
}

const MATCHES_MAX = 5

/**
 * Lists and searches the applications that have machines or rules, ordered by stored name. Yields
 * undefined for each application that the search omits, so that the reader can pause.
 */
export function* listApps(
  listing: AppListing,
  rules: Pick<SentinelRuleSets, 'apps' | 'of'>,
  { search, after = '', among = () => true }: AppQuery,
): Iterable<AppSummary | undefined> {
  const words = search.toLowerCase().match(/\S+/g) ?? []
  for (const app of [...new Set([...listing.apps(), ...rules.apps()])].sort()) {
    if (app <= after || !among(app)) continue
    // Search the original name, so that a word cannot match inside an escape sequence. A word that
    // equals the whole stored name also matches.
    const name = originalName(app).toLowerCase()
    const rest = words.filter((word) => !name.includes(word) && word !== app.toLowerCase())
    const machines = listing.machines(app)
    const matches = rest.length === 0 ? undefined : matching(machines, rest)
    yield matches?.length === 0
      ? undefined
      : {
          app,
          machines: machines.length,
          healthy: machines.filter(({ isHealthy }) => isHealthy).length,
          kinds: [...rules.of(app).keys()],
          ...(matches && { matches }),
        }
  }
}

/** An exact address or host name comes first, since `10.0.0.1` is also a part of `10.0.0.12`. */
function matching(
  machines: readonly ListedMachine[],
  words: readonly string[],
): AppSummary['matches'] {
  const isExact = ({ ip, hostname }: ListedMachine): boolean =>
    words.includes(ip.toLowerCase()) || words.includes(hostname.toLowerCase())
  return machines
    .filter((machine) => {
      const text = `${sentinelIdOf(machine)} ${machine.hostname}`.toLowerCase()
      return words.every((word) => text.includes(word))
    })
    .sort((left, right) => Number(isExact(right)) - Number(isExact(left)))
    .slice(0, MATCHES_MAX)
    .map((machine) => ({ id: sentinelIdOf(machine), hostname: machine.hostname }))
}
