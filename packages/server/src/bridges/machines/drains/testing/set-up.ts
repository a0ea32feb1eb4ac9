import { MACHINE_SERVICE } from '@rollcall/protocol'
import { expect } from 'vitest'
import { effectiveStatus, type FactsRequest } from '../../../../instances/index.ts'
import { accessText } from '../../../../testing/index.ts'
import { setUpPlanes, type PlanesSetUp } from '../../../../testing/planes-harness.ts'
import { drainMachine, undrainMachine, type DrainRequest } from '../drain-machine.ts'

export const OUT = 'out_of_service'
export const HOUR_MS = 3_600_000
export const ref = (id: string, service = 'pay') => ({ env: 'default', zone: 'z1', service, id })
export const at = (ip: string, hostname = '') => ({ hostname, addresses: [`http://${ip}:80`] })

export async function setUp(options: PlanesSetUp = {}) {
  const t = await setUpPlanes(options)
  const machines = t.planes.machineInstances
  const agent = (id: string, addresses: string) =>
    t.plane.register({
      ref: ref(id, MACHINE_SERVICE),
      facts: { addresses: [], metadata: { addresses }, ttlMs: 24 * HOUR_MS },
    })
  agent('pay-1', '10.0.0.1')
  agent('pay-2', '10.0.0.2')
  const statusOf = (id: string, service?: string) =>
    effectiveStatus(t.plane.instance(ref(id, service)).instance.record)
  return {
    ...t,
    machines,
    agent,
    statusOf,
    register(id: string, facts: Partial<FactsRequest> = at('10.0.0.1'), service = 'pay') {
      t.plane.register({ ref: ref(id, service), facts: { addresses: [], ...facts } })
      return statusOf(id, service)
    },
    drain: (request: Partial<DrainRequest> = {}) =>
      drainMachine(machines, { name: 'pay-1', ...request }, t.clock),
    undrain: (name = 'pay-1') => undrainMachine(machines, { name }, t.clock),
    pass: (ms: number) => t.clock.bendWall(ms),
    recordCount: () => [...t.planes.catalog.drainedMachines.records.all()].length,
  }
}

const write = (prefix: string) => ({ area: 'services', prefix, may: 'write' }) as const
const read = { area: 'services', prefix: '', may: 'read' } as const
export const RULES = {
  pay: [write('pay'), read],
  ci: [write('pay'), read],
  hr: [write('hr'), read],
  ops: [write('')],
}

export async function setUpTeams() {
  const s = await setUp({ access: accessText(RULES) })
  const machinesOf = (principal: string, ...further: string[]) => {
    const { rights } = s.accessFile?.current.principals.get(principal) ?? expect.unreachable()
    return s.operationsOf({
      principal,
      by: 'token',
      rights,
      address: undefined,
      ...(further.length > 0 && { principals: [principal, ...further] }),
    }).machineInstances
  }
  const request = { name: 'pay-1', onlyWritable: true }
  return {
    ...s,
    machinesOf,
    grant: (who: keyof typeof RULES, prefix: string) =>
      s.accessFile?.write(accessText({ ...RULES, [who]: [...RULES[who], write(prefix)] })),
    hold: (who: string) => drainMachine(machinesOf(who), { ...request, holdMs: HOUR_MS }, s.clock),
    undo: (who: string, allHolds = false) =>
      undrainMachine(machinesOf(who), { ...request, allHolds }, s.clock),
    both: (id: string) => ['pay', 'hr'].map((service) => s.register(id, undefined, service)),
  }
}
