/**
 * Groups machine resources by hostname. The catalog stores a separate resource for each namespace
 * that a machine belongs to.
 *
 * @module
 */

import { isLoopback, originalName, type Resource, type ServiceRoll } from '@rollcall/protocol'
import type { Texts } from './filter.ts'

export interface InventoryMachine {
  readonly hostname: string
  readonly status: string | undefined
  readonly addresses: readonly string[]
  /** The machine's resources, one for each of its namespaces. */
  readonly resources: readonly Resource[]
}

export interface ListedMachine extends InventoryMachine {
  /** The services that have a failing instance on this machine. */
  readonly failing: readonly string[]
}

/** Groups resources into machines, ordered by the first resource of each machine. */
export function machinesOf(resources: readonly Resource[]): InventoryMachine[] {
  const groups = new Map<string, Map<string, Resource>>()
  for (const resource of resources) {
    const hostname = resource.properties['hostname'] ?? resource.id
    const group = groups.get(hostname) ?? new Map<string, Resource>()
    groups.set(hostname, group.set(resource.ns, resource))
  }
  return Array.from(groups, ([hostname, group]) => machineOf(hostname, [...group.values()]))
}

/** As in the node, a machine that is offline in one namespace is offline. */
function machineOf(hostname: string, resources: readonly Resource[]): InventoryMachine {
  const valuesOf = (name: string): string[] => [
    ...new Set(resources.flatMap(({ properties }) => properties[name] || [])),
  ]
  const statuses = valuesOf('status')
  const status = ['offline', 'dead', 'online'].find((one) => statuses.includes(one)) ?? statuses[0]
  return { hostname, status, addresses: valuesOf('ip'), resources }
}

export function withFailures(
  machines: readonly InventoryMachine[],
  services: Iterable<ServiceRoll>,
): ListedMachine[] {
  const failing = new Map<string, Set<string>>()
  for (const { service, groups } of services) {
    for (const hostname of groups.flatMap(({ hostnames = [] }) => hostnames)) {
      const key = hostname.toLowerCase()
      failing.set(key, (failing.get(key) ?? new Set<string>()).add(originalName(service)))
    }
  }
  // Nacos and Consul clients register an IP address as their hostname.
  const owners = new Map<string, number>()
  for (const ip of machines.flatMap(ipsOf)) owners.set(ip, (owners.get(ip) ?? 0) + 1)
  return machines.map((machine) => {
    const hosts = [machine.hostname, ...ipsOf(machine).filter((ip) => owners.get(ip) === 1)]
    const names = hosts.flatMap((host) => [...(failing.get(host.toLowerCase()) ?? [])])
    return { ...machine, failing: [...new Set(names)].sort() }
  })
}

function ipsOf({ addresses }: InventoryMachine): string[] {
  return [...new Set(addresses.flatMap((list) => list.split(/[\s,]+/)))].filter(
    (ip) => ip !== '' && !isLoopback(ip),
  )
}

export function rankOfMachine({ failing, status }: ListedMachine): number {
  if (failing.length > 0) return 0
  return status === 'dead' ? 1 : 2
}

export function textsOfMachine({ failing, resources }: ListedMachine): Texts {
  return [
    ...failing.map((service) => `failing: ${service}`),
    ...resources.flatMap(({ id, ns, properties }) => [id, ns, ...Object.values(properties)]),
  ]
}
