/**
 * A node with the agents of a few machines, and one program that listens on port 80.
 *
 * @module
 */

import { MACHINE_SERVICE } from '@rollcall/protocol'
import { effectiveStatus } from '../../../instances/index.ts'
import { agentsAt, type Sent } from '../../../testing/instances/agent-harness.ts'
import { setUpPlanes } from '../../../testing/planes-harness.ts'
import { drainMachine, undrainMachine, type DrainRequest } from '../drains/drain-machine.ts'

export interface Agent {
  readonly ips: readonly string[]
  /** Where its requests come from. Default: its first address. */
  readonly from?: string
  /** Whether the machine has Docker's bridge. */
  readonly hasBridge?: boolean
  /** What the agent says in `rollcall.container`. */
  readonly container?: 'true' | 'false'
}

export interface Program extends Pick<Sent, 'id' | 'hostname' | 'from'> {
  readonly host: string
  /** The metadata `rollcall.machine`. */
  readonly stated?: string
  readonly isPersistent?: boolean
}

const BRIDGE = '172.17.0.1'
const DAY_MS = 86_400_000
const refOf = (id: string, service = 'web') => ({ env: 'default', zone: 'z1', service, id })

export async function setUpSite(agents: Readonly<Record<string, Agent>>) {
  const t = await setUpPlanes()
  const machines = t.planes.machineInstances
  const { program, discover } = agentsAt(t.plane)
  const startAgent = (name: string, { ips, from = ips[0], hasBridge, container }: Agent): void => {
    const metadata = {
      addresses: [...ips, ...(hasBridge ? [BRIDGE] : [])].join(),
      ...(hasBridge && { 'rollcall.bridges': `${BRIDGE}/16` }),
      ...(container && { 'rollcall.container': container }),
    }
    const facts = { hostname: name, addresses: [], tags: ['agent'], metadata, ttlMs: DAY_MS }
    program({ service: MACHINE_SERVICE, id: name, ...facts, ...(from !== undefined && { from }) })
  }
  for (const [name, agent] of Object.entries(agents)) startAgent(name, agent)
  return {
    ...t,
    machines,
    startAgent,
    stopAgent: (name: string) => t.plane.cancel(refOf(name, MACHINE_SERVICE)),
    register({ host, stated, isPersistent, ...sent }: Program): void {
      program({
        id: 'program',
        addresses: [`http://${host}:80`],
        metadata: stated === undefined ? {} : { 'rollcall.machine': stated },
        ...(isPersistent ? { persistence: { revision: 1, checker: 'none' } } : { ttlMs: DAY_MS }),
        ...sent,
      })
    },
    cancel: (id = 'program') => t.plane.cancel(refOf(id)),
    /** Lets the agent of a machine offer the program. Returns whether the node lists that copy. */
    listsCopy(name: string, { ips, from = ips[0] ?? '' }: Agent): boolean {
      const addresses = ips.map((ip) => `tcp://${ip}:80`)
      const ages = { processAgeMs: 60_000, listenerAgeMs: 0 }
      return discover({ id: `${name}:80`, hostname: name, from, addresses, ages }) === 'listed'
    },
    machineOf: () => machines.machineOf(refOf('program')),
    getsTraffic: (id = 'program') =>
      effectiveStatus(t.plane.instance(refOf(id)).instance.record) === 'up',
    drain: (name: string, request: Partial<DrainRequest> = {}) =>
      drainMachine(machines, { name, ...request }, t.clock),
    undrain: (name: string, more = {}) => undrainMachine(machines, { name, ...more }, t.clock),
    review: () => machines.keeper.review(),
  }
}
