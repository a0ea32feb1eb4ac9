/**
 * Groups machine resources by hostname. The catalog stores a separate resource for each namespace
 * that a machine belongs to.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'

export interface InventoryMachine {
  readonly hostname: string
  readonly status: string | undefined
  readonly addresses: readonly string[]
  /** The machine's resources, one for each of its namespaces. */
  readonly resources: readonly Resource[]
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
