/**
 * The machines of this site with their IP addresses, according to the inventory and the agents.
 *
 * @module
 */

import { isLoopback, isWildcard, MACHINE_SERVICE } from '@rollcall/protocol'
import { getOrAdd, type Steps } from '@rollcall/runtime'
import { normalIp } from '@rollcall/runtime/normal-ip'
import type { Machines, PathRights } from '../../catalog/index.ts'
import {
  fixedInstance,
  hostKey,
  instanceKeyOf,
  type InstancePlane,
  type ServiceKey,
  type ShownInstance,
} from '../../instances/index.ts'
import { MACHINES_OF_NO_ENV } from '../machines/sightings.ts'
import { hostsOfMachine } from './locations.ts'

/** What a caller with limited rights may read. */
export interface MachineViewer {
  readonly paths: PathRights
  readonly mayRead: (key: ServiceKey) => boolean
  /** Whether the caller may read all services and all machines. */
  readonly seesAll: boolean
}

export interface Machine {
  readonly name: string
  /** The `hostKey` of the name. */
  readonly key: string
  /** Whether the inventory or an agent has the machine. */
  readonly isListed: boolean
  /** The IP addresses that only this machine has. */
  readonly addresses: readonly string[]
  /** The IP addresses that other machines have too. */
  readonly shared: readonly string[]
  readonly agent: ShownInstance | undefined
}

/** Whether a host means "this machine" on every machine. */
export function isOnEveryMachine(key: string): boolean {
  return isLoopback(key) || isWildcard(key)
}

/** Serves one request, since it caches what it reads. Call `readAgents` first. */
export class MachineDirectory {
  readonly #inventory: Machines | undefined
  readonly #viewer: MachineViewer | undefined
  /** The agents that the caller may read, by `hostKey`. A machine may have one in each env. */
  readonly #agents = new Map<string, { agent: ShownInstance; ips: readonly string[] }[]>()
  /** The `hostKey` of all agents at each IP address. */
  readonly #agentsAt = new Map<string, Set<string>>()
  readonly #found = new Map<string, Machine>()

  /** `inventory` is undefined while the catalog is unavailable. */
  constructor(inventory: Machines | undefined, viewer: MachineViewer | undefined) {
    this.#inventory = inventory
    this.#viewer = viewer
  }

  *readAgents(instances: InstancePlane): Steps {
    for (const { env } of instances.elsewhere(MACHINES_OF_NO_ENV)) {
      for (const agent of instances.snapshot({ env, service: MACHINE_SERVICE }).own) {
        const key = hostKey(agent.id)
        const ips = ipsIn(agent.record.content.metadata)
        for (const ip of ips) getOrAdd(this.#agentsAt, ip, () => new Set<string>()).add(key)
        if (this.#viewer?.mayRead(instanceKeyOf(agent)) !== false)
          getOrAdd(this.#agents, key, () => []).push({ agent: fixedInstance(agent), ips })
        yield 1
      }
    }
  }

  /** Returns the machine with a hostname or an IP address. Any other host is an unlisted machine. */
  find(host: string): Machine {
    return getOrAdd(this.#found, host, () => {
      const ip = normalIp(host)
      const [owner] = ip === undefined ? [] : (this.#ownersOf(ip) ?? [])
      const machine = owner === undefined ? undefined : this.#named(owner)
      return machine?.addresses.includes(hostKey(host)) ? machine : this.#named(host)
    })
  }

  #named(host: string): Machine {
    const key = hostKey(host)
    const rows = [key, `${key}.`].flatMap(
      (name) => this.#inventory?.spelled(name, this.#viewer?.paths) ?? [],
    )
    const agents = this.#agents.get(key) ?? []
    const agent = agents[0]?.agent
    const listedName = rows[0]?.properties['hostname'] ?? agent?.id
    const ips = new Set([
      ...ipsIn({ ip: host }),
      ...rows.flatMap(({ properties: { ip = '' } }) => ipsIn({ ip })),
      ...agents.flatMap((one) => one.ips),
    ])
    const shared = [...ips].filter((ip) => this.#ownersOf(ip) === undefined)
    const addresses = [...ips].filter((ip) => !shared.includes(ip))
    const isListed = listedName !== undefined
    return { name: listedName ?? host, key, isListed, addresses, shared, agent }
  }

  /**
   * Returns at most one machine that has an address, or undefined if the address is shared. Machines
   * that the caller may not read count too. Otherwise a team would drain its instances on them.
   */
  #ownersOf(ip: string): ReadonlySet<string> | undefined {
    const agents = this.#agentsAt.get(ip) ?? new Set<string>()
    if (isOnEveryMachine(ip) || agents.size > 1 || this.#inventory?.isWidelyShared(ip))
      return undefined
    const owners = new Set([...agents, ...(this.#inventory?.namesAt(ip).map(hostKey) ?? [])])
    return owners.size > 1 ? undefined : owners
  }
}

function ipsIn(facts: Readonly<Record<string, string>>): string[] {
  return hostsOfMachine(facts).flatMap((host) => normalIp(host) ?? [])
}
