/**
 * The sentences in which the command and the dashboard explain an answer about a machine.
 *
 * @module
 */

import type { MachineDoubt, MachineGap } from './machine.ts'

export const MACHINE_GAP_TEXTS: Readonly<Record<MachineGap, string>> = {
  rights:
    'The machine may have other instances, because you may not read all services and machines.',
  catalog:
    "Instances may be missing, because the node's inventory is unavailable or stale; try again, or use another node.",
  node: 'Instances may be missing, because the node is starting or cut off; try again, or use another node.',
  site: 'Instances may be missing, because the machine belongs to another site; use a node of that site.',
  hold: 'The hold was not changed.',
}

export const MACHINE_DOUBT_TEXTS: Readonly<Record<MachineDoubt, string>> = {
  shared_address: 'Several machines have its address.',
  similar_name: 'Its host name matches only without the domain.',
  other_machine: 'It also has the name or address of another machine.',
  other_site: 'It has this hostname, but is registered at another site.',
  unconfirmed_address: "The inventory has its address, but the machine's agent does not report it.",
  sent_from_machine: 'It was registered from this machine, but has none of its addresses.',
}
