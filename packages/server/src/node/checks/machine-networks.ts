/**
 * Finds the machines whose agents may offer addresses that callers cannot reach, as in a storage
 * network. No node knows which networks the callers reach, so these are notes and not risks.
 *
 * @module
 */

import { MACHINE_SERVICE, NETWORKS_METADATA_KEY, NO_CHOSEN_NETWORK } from '@rollcall/protocol'
import { Slices, type Clock } from '@rollcall/runtime'
import type { InstancePlane } from '../../instances/index.ts'

export interface MachineNetworkParts {
  readonly instances: Pick<InstancePlane, 'elsewhere' | 'snapshot'>
  readonly clock: Clock
}

/** How many machines a note names. It only counts the rest. */
const NAMED_MAX = 3
/** No env has this name, so `instances.elsewhere` returns all envs for it. */
const NO_ENV = ''
/** Any client may write the metadata, so a note repeats only a short list of networks. */
const NETWORK_LIST = /^[\da-f.:/,]{1,200}$/
const OPTION = '"rollcall agent --networks" (ROLLCALL_AGENT_NETWORKS)'

/** Reads what the agents of this site report, in all envs. The notes are the same at every node. */
export async function machineNetworkNotes(parts: MachineNetworkParts): Promise<string[]> {
  const { instances, clock } = parts
  const several = new MachineSample()
  const unmatched = new MachineSample()
  const slices = new Slices(clock)
  for (const { env } of instances.elsewhere({ env: NO_ENV, service: MACHINE_SERVICE })) {
    for (const { id, record } of instances.snapshot({ env, service: MACHINE_SERVICE }).own) {
      const networks = record.content.metadata[NETWORKS_METADATA_KEY] ?? ''
      if (networks === NO_CHOSEN_NETWORK) unmatched.add(id)
      else if (NETWORK_LIST.test(networks)) several.add(`${id} (${networks.replaceAll(',', ', ')})`)
      if (slices.isOver()) await slices.pause()
    }
  }
  return [
    ...several.notes(
      (machines) =>
        `Agents offer addresses in several networks on ${machines}. If callers cannot reach one of these networks, choose the others with ${OPTION}; if they reach all, set it to "*".`,
    ),
    ...unmatched.notes(
      (machines) =>
        `The option ${OPTION} matches no address on ${machines}, so it has no effect there. Correct the option, or check the machine's network.`,
    ),
  ]
}

/** Keeps the first machines in sorted order, since the nodes hold the instances in different orders. */
class MachineSample {
  #named: readonly string[] = []
  #count = 0

  add(machine: string): void {
    this.#named = [...this.#named, machine].toSorted().slice(0, NAMED_MAX)
    this.#count += 1
  }

  notes(sentenceOf: (machines: string) => string): string[] {
    if (this.#count === 0) return []
    const more = this.#count - this.#named.length
    return [sentenceOf(this.#named.join(', ') + (more > 0 ? ` and ${more} more` : ''))]
  }
}
