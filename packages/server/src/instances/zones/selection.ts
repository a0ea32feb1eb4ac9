/**
 * Which services of another zone a node copies. A selection lists names, and prefixes with a `*` at
 * their end.
 *
 * @module
 */

import { DISCOVERY_SERVICE, type ZoneView } from '@rollcall/protocol'

const ANY = '*'

/** Returns the sorted selection for a zone. Each rule is `ZONE=SERVICE`, or `ZONE=` for no service. */
export function selectionFor(zone: string, rules: readonly string[]): readonly string[] {
  const of = (name: string): string[] =>
    rules.filter((rule) => rule.startsWith(`${name}=`)).map((rule) => rule.slice(name.length + 1))
  const named = [of(zone), of(ANY)].find((services) => services.length > 0) ?? [ANY]
  return named.filter((service) => service !== '').sort()
}

/**
 * Returns a test of whether a service is selected. The service of the zone's own nodes is always
 * selected, since their addresses are needed to reach the zone.
 */
export function selector(selection: readonly string[]): (service: string) => boolean {
  const names = new Set([DISCOVERY_SERVICE, ...selection])
  const prefixes = selection.filter((item) => item.endsWith(ANY)).map((item) => item.slice(0, -1))
  return (service) => names.has(service) || prefixes.some((prefix) => service.startsWith(prefix))
}

/**
 * Returns the end of a message about a service that these zones have but this node does not copy:
 * where to ask for it.
 */
export function whereToAsk(zones: readonly ZoneView[]): string {
  const places = zones.map(
    ({ zone, nodes }) => `site "${zone}" (${nodes.map(({ http }) => http).join(', ')})`,
  )
  return `the service is in ${places.join(' and ')}: ask there, or add it to --zone-services of the nodes here`
}
