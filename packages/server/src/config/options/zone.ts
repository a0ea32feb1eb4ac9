/**
 * The options for the instances of other zones.
 *
 * @module
 */

import { isName } from '@rollcall/protocol'
import { choice, limit, list } from '../field-notes.ts'

const RULES_MAX = 1_024

export const ZONE_FIELDS = {
  sites: choice(['all', 'own-first', 'own'], {
    agreement: 'verified',
    default: 'all',
    description:
      'The sites from which Consul, DNS, Eureka and Nacos clients get instances. `all`: all linked sites. `own-first`: the site of this node, with a fall-back to one other site while a service has no usable instance here. `own`: only the site of this node. Use the same value on all nodes of a site.',
    placeholder: 'POLICY',
    changing: 'With `all`, these clients also call the instances of other sites.',
  }),
  zoneServices: list({
    agreement: 'must',
    maxItems: RULES_MAX,
    description:
      'The services that this node copies from other sites: `west=orders,west=pay-*` copies only the matching services from site `west`, and `lab=` copies nothing from site `lab`. The site `*` stands for all sites that the list does not name. Use the same list on all nodes of a site.',
    placeholder: 'SITE=SERVICE,…',
    form: `a list or a comma-separated string of at most ${RULES_MAX} rules, each ZONE=SERVICE, ZONE=PREFIX* or ZONE=`,
    defaultText: 'all services of all sites',
    changing:
      'Clients of this site no longer find the instances of an omitted service in the other site.',
  }),
  zoneHideAfterMs: limit(7_200_000, {
    agreement: 'should',
    minimum: 10_000,
    description: 'Time for which the instances of an unreachable site stay listed.',
    placeholder: 'MS',
    unit: 'milliseconds',
    raising: 'Instances that have stopped stay listed for longer.',
    lowering: 'Clients lose instances that they may still reach.',
  }),
}

/** Returns undefined unless the text is a rule of `zoneServices`. */
export function parseZoneRule(text: string): string | undefined {
  const [, zone = '', service = ''] = /^([^=]*)=(.*?)\*?$/.exec(text) ?? []
  return (zone === '*' || isName(zone)) && (service === '' || isName(service)) ? text : undefined
}
