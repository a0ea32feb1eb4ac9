/**
 * An instance plane at which agents and programs register, for the tests of duplicates.
 *
 * @module
 */

import { MACHINE_SERVICE, RegistryError, type DiscoveryAges } from '@rollcall/protocol'
import type { InstancePlane, InstanceRef } from '../../instances/index.ts'
import type { FactsRequest } from '../../instances/record/facts.ts'

/** The address of a container bridge, which both machines have. */
export const BRIDGE = '172.17.0.1'
const MACHINES = { 'web-1': '192.0.2.1', 'web-2': '192.0.2.2' } as const

/** A registration; `from` is the address of the caller. */
export type Sent = Partial<FactsRequest & InstanceRef & { from: string; session: number }>

export interface Listening extends Sent {
  readonly machine?: keyof typeof MACHINES
  readonly bind?: string
  /** Null for an agent that reports no ages. Default: a process that has just started. */
  readonly ages?: DiscoveryAges | null
}

export interface AgentHarness {
  readonly addMachines: () => void
  /** Registers a program: by default `a` of `web`, at port 80 of `web-1`. */
  readonly program: (sent?: Sent) => void
  /** Registers port 80 as an agent does. Returns `listed`, or the displacement of the refusal. */
  readonly discover: (listening?: Listening) => unknown
}

export function agentsAt(plane: InstancePlane): AgentHarness {
  const send = (sent: Sent, discovery?: DiscoveryAges): void => {
    const { env = 'default', service = 'web', id = 'a', zone, from, session, ...given } = sent
    const facts = { addresses: ['http://192.0.2.1:80'], ...given }
    const ref = { env, service, id, zone }
    plane.register({ ref, facts, session, discovery, protocol: 'native', address: from })
  }
  return {
    program: (sent = {}) => send(sent),
    addMachines() {
      for (const [id, from] of Object.entries(MACHINES)) {
        const metadata = { addresses: `${from},${BRIDGE}` }
        send({
          service: MACHINE_SERVICE,
          id,
          hostname: id,
          from,
          addresses: [],
          tags: ['agent'],
          metadata,
        })
      }
    },
    discover({ machine = 'web-1', bind = '0.0.0.0', ages, ...more } = {}) {
      const from = MACHINES[machine]
      const addresses = (bind === '0.0.0.0' ? [from, BRIDGE] : [bind]).map(
        (host) => `tcp://${host}:80`,
      )
      const facts = { hostname: machine, addresses, tags: ['agent'], metadata: { bind, pid: '7' } }
      const discovery = ages === null ? undefined : (ages ?? { processAgeMs: 0, listenerAgeMs: 0 })
      try {
        send({ id: `${machine}:80`, from, ...facts, ...more }, discovery)
        return 'listed'
      } catch (error) {
        if (!(error instanceof RegistryError) || error.code !== 'already_exists') throw error
        return error.details['displacement']
      }
    },
  }
}
