/**
 * The instances of a machine: listing them, draining them, and undoing that drain.
 *
 * @module
 */

import { present } from '@rollcall/protocol'
import {
  drainMachine,
  MACHINE_LIST_MAX,
  presentDrain,
  undrainMachine,
} from '../../../operations/index.ts'
import { joinInSlices, jsonListPieces } from '../../shared/answers/long-text.ts'
import { presentInstance } from '../../shared/answers/present-instance.ts'
import { route } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import { at } from './instance-routes.ts'

const WRITE_SOME = { area: 'services', may: 'write', name: '', below: 'some' } as const

export const machineInstanceRoutes: Routes = async (app, { clock }) => {
  route(app, 'GET /machine', async ({ operations, query }) => {
    const { machine, gaps, instances, uncertain, drained, drains, ended, endedAgent } =
      await operations.machineInstances.survey(query.host)
    // While the machine still has instances, omit the cancelled ones. They are routine, and would
    // crowd out the instances that were lost.
    const listed = ended
      .filter(({ reason }) => reason !== 'cancelled' || instances.length === 0)
      .sort((left, right) => right.at - left.at)
    return {
      name: machine.name,
      addresses: [...machine.addresses],
      ...(machine.unconfirmed.length > 0 && { unconfirmed: [...machine.unconfirmed] }),
      gaps: [...gaps],
      drains: drains.map(presentDrain),
      ...(machine.agent && { agent: presentInstance(machine.agent) }),
      ...(endedAgent && { endedAgent }),
      ...(listed.length > 0 && { ended: listed.slice(0, MACHINE_LIST_MAX) }),
      instances: instances.slice(0, MACHINE_LIST_MAX).map(presentInstance),
      uncertain: uncertain
        .slice(0, MACHINE_LIST_MAX)
        .map(({ instance, doubt }) => ({ instance: presentInstance(instance), doubt })),
      drained: drained.slice(0, MACHINE_LIST_MAX),
      more: [instances, uncertain, drained].some(({ length }) => length > MACHINE_LIST_MAX),
    }
  })

  route(app, 'GET /machine/counts', async ({ operations }, reply) => {
    const { gaps, machines } = await operations.machineInstances.counts()
    const start = `{"gaps":${JSON.stringify(gaps)},"machines":[`
    const pieces = jsonListPieces(machines, (machine) => JSON.stringify(machine), [start, ']}'])
    return reply.type(JSON_TYPE).send(await joinInSlices(clock, pieces))
  })

  route(app, 'GET /machine/drains', async ({ operations }, reply) => {
    const drains = await operations.machineInstances.list.all()
    const text = (drain: (typeof drains)[number]): string => JSON.stringify(presentDrain(drain))
    const pieces = jsonListPieces(drains, text, ['{"drains":[', ']}'])
    return reply.type(JSON_TYPE).send(await joinInSlices(clock, pieces))
  })

  route(app, 'POST /machine/drain', ({ operations, query }) => {
    operations.demand('instances.set', [WRITE_SOME])
    const { host: name, holdMs, reason } = query
    const request = { name, holdMs, reason, onlyWritable: query.writable === '1' }
    return drainMachine(operations.machineInstances, request, clock)
  })

  route(app, 'POST /machine/undrain', ({ operations, query }) => {
    operations.demand('instances.set', [WRITE_SOME])
    const { host: name, writable, allHolds, reason } = query
    const request = { name, reason, onlyWritable: writable === '1', allHolds: allHolds === '1' }
    return undrainMachine(operations.machineInstances, request, clock)
  })

  route(app, 'GET /services/{service}/instances/{id}/machine', (request) =>
    present({ name: request.operations.machineInstances.machineOf(at(request)) }),
  )
}
