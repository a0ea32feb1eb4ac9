/**
 * Checks what this node can judge alone about its peers and the other sites.
 *
 * @module
 */

import type { ZoneView } from '@rollcall/protocol'
import { spanText } from '@rollcall/protocol/diagnosis'
import { LINK_ADVICE } from '../../instances/index.ts'

/** Reports a node that has met none of the nodes in `--peers`. `addresses` omits its own. */
export function unansweredRisks(addresses: readonly string[]): string[] {
  if (addresses.length === 0) return []
  return [
    `No other node has answered at ${addresses.join(', ')}; check that these nodes are running, that the addresses are correct, that their ports are open, and that all nodes have the same --cluster-secret.`,
  ]
}

export function zoneRisks(zones: readonly ZoneView[]): string[] {
  return zones.flatMap(({ zone, state, lagMs }) => {
    if (state === 'reachable') return []
    if (state === 'waiting_for_upgrade')
      return `Site ${zone} is not copied yet; upgrade all nodes of this site.`
    if (state === 'connecting')
      return `Site ${zone} is linked, but has not been copied yet; ${LINK_ADVICE}.`
    const silence = lagMs === null ? '' : ` for ${spanText(lagMs)}`
    return `This node has received nothing from site ${zone}${silence}; check the network in both directions, and run "rollcall doctor" at that site. Only if the site was shut down for good, run "rollcall members remove-zone ${zone}".`
  })
}

/** Reports nodes that differ in `--sites`. `policies` has the value of that option by node id. */
export function sitePolicyRisks(policies: ReadonlyMap<string, string>): string[] {
  if (new Set(policies.values()).size <= 1) return []
  const list = [...policies].map(([id, policy]) => `${id} has ${policy}`).join(', ')
  return [
    `The nodes differ in --sites (${list}), so the sites that a client gets depend on the node; give all the same value.`,
  ]
}

/** Reports nodes that run different versions. `versions` has the version by node id. */
export function versionRisks(versions: ReadonlyMap<string, string>): string[] {
  if (new Set(versions.values()).size <= 1) return []
  const list = [...versions].map(([id, version]) => `${id} runs ${version}`).sort()
  return [`The nodes run different versions (${list.join(', ')}); update the older nodes.`]
}
