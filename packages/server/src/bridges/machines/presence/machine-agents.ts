/**
 * Relates running agents to the machines of the inventory, whose hostnames may have another letter
 * case. An exact spelling always wins, so two machines whose names differ only in case stay apart.
 *
 * @module
 */

import { isLoopback } from '@rollcall/protocol'
import type { AddressReport, Machines } from '../../../catalog/index.ts'
import { reportedAddresses, withoutBridges } from '../../../instances/index.ts'
import { addressReportOf } from './address-report.ts'
import type { Sighting, Sightings } from './sightings.ts'

export class MachineAgents {
  readonly #sightings: Sightings
  readonly #machines: Pick<Machines, 'nameOf' | 'addresses'>

  constructor(sightings: Sightings, machines: Pick<Machines, 'nameOf' | 'addresses'>) {
    this.#sightings = sightings
    this.#machines = machines
  }

  /** Returns the hostname under which the inventory has, or would get, the machine of an agent. */
  hostnameOf(id: string): string {
    const name = this.#machines.nameOf(id)
    const other = name === id ? undefined : this.#sightings.of(name)
    if (!other) return name
    // After a change of the hostname, the previous instance may remain until it expires.
    const own = ownAddresses(this.#sightings.of(id))
    return ownAddresses(other).some((ip) => own.includes(ip)) ? name : id
  }

  #of(hostname: string): Sighting[] {
    return this.#sightings
      .spellingsOf(hostname)
      .filter((id) => id === hostname || this.hostnameOf(id) === hostname)
      .flatMap((id) => this.#sightings.allOf(id))
  }

  /**
   * Returns the instances of a machine, or else those of its last agent. A node of an earlier
   * release registers the agent `web-4` beside `WEB-4`, which must not then be declared dead.
   */
  of(hostname: string): readonly Sighting[] {
    const own = this.#of(hostname)
    const last = own.length > 0 ? undefined : this.#machines.addresses.agentOf(hostname)
    return last === undefined ? own : this.#sightings.allOf(last)
  }

  /**
   * Returns what the agents of a machine report. Agents in several envs or zones may claim one
   * hostname. If they disagree, none of them is believed.
   */
  reportOf(hostname: string): AddressReport | undefined {
    const reports = this.#of(hostname)
      .filter(({ isHeld }) => !isHeld)
      .map(({ shown }) => addressReportOf(hostname, shown))
    const [first] = reports
    return reports.every((report) => report?.ip === first?.ip) ? first : undefined
  }
}

/** Returns the addresses of an agent that tell its machine from other machines. */
function ownAddresses(sighting: Sighting | undefined): string[] {
  const report = reportedAddresses(sighting?.shown.record.content.metadata ?? {})
  return withoutBridges(report).filter((ip) => !isLoopback(ip))
}
