/**
 * `/agent`: requests of agents, and reads of their reports.
 *
 * @module
 */

import { invalidArgument, isAtOrBelow, RegistryError } from '@rollcall/protocol'
import { inSlices, type Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { URGENT } from '../../http/order/urgent-routes.ts'
import {
  HOSTNAME,
  isSameMachine,
  reportedIps,
  type Operations,
  type ShownInstance,
} from '../../operations/index.ts'
import { FormFields } from '../shared/requests/form-fields.ts'
import { jsonListPieces } from '../shared/answers/long-text.ts'
import { Body, propertiesOf } from '../shared/requests/json-body.ts'
import { sendData, sendDone, sendPieces } from './answers.ts'
import { nsOf, pathOf } from './ns.ts'
import { readReport, isLater, presentReport, reportsOf, type ReportJson } from './reports.ts'
import { asMachine, requiredHostname, resourceOf } from './resources/rows.ts'

/** Adds the routes for agents, with JSON bodies. */
export function addAgentWrites(api: FastifyInstance): void {
  api.post('/agent/ns', async ({ body, operations }, reply) => {
    const { namespaces, machines } = operations.catalog
    const machine = propertiesOf('body', body ?? {})
    const hostname = requiredHostname(machine)
    const { properties: given } = resourceOf(machine)
    // The inventory may have the machine in another letter case.
    const known = machines
      .find(hostname)
      .find((row) => isSameMachine(row.properties, given['sn'] ?? ''))
    const name = known?.properties[HOSTNAME] ?? hostname
    const { places } = await machines.register(name, asMachine(withIp(given)))
    operations.machineReports.renew(hostname)
    const ids = Array.from(places, ([path, id]) => [nsOf(path, namespaces), id] as const)
    return sendData(reply, Object.fromEntries(ids))
  })

  api.route({
    // The original server's documentation says PUT, but its code uses POST.
    method: ['POST', 'PUT'],
    url: '/agent/report',
    config: URGENT,
    handler: async ({ body, operations }, reply) => {
      await operations.machineReports.report(readReport(new Body(body)))
      return sendDone(reply)
    },
  })
}

/** Adds the routes that read reports. */
export function addAgentReads(api: FastifyInstance, clock: Clock): void {
  api.get('/agents', async ({ operations }, reply) => {
    const encode = (shown: ShownInstance): string =>
      `${JSON.stringify(shown.id)}:${JSON.stringify(presentReport(operations, shown))}`
    return sendPieces(
      reply,
      clock,
      jsonListPieces(await reportsOf(operations, clock), encode, ['{', '}']),
    )
  })

  api.get('/agent', async (request, reply) => {
    const { operations } = request
    const { catalog } = operations
    const fields = new FormFields(request)
    const ip = fields.text('ip')
    const ns = fields.text('ns')
    if (ip !== '') return sendData(reply, await newestAt(operations, ip, clock))
    if (ns === '') throw invalidArgument('ip or ns is missing.', { field: 'ip' })
    const { path } = catalog.namespaces.get(pathOf(ns, catalog.namespaces))
    const encode = (shown: ShownInstance): string =>
      catalog.machines.find(shown.id).some((row) => isAtOrBelow(row.ns, path))
        ? JSON.stringify(presentReport(operations, shown))
        : ''
    return sendPieces(reply, clock, jsonListPieces(await reportsOf(operations, clock), encode))
  })
}

/**
 * Renames `ips` to `ip`. The original server's code uses `ip`, but its documentation says `ips`.
 */
function withIp({ ips, ...properties }: Readonly<Record<string, string>>) {
  return ips === undefined || properties['ip'] !== undefined
    ? properties
    : { ...properties, ip: ips }
}

async function newestAt(operations: Operations, ip: string, clock: Clock): Promise<ReportJson> {
  let newest: ShownInstance | undefined
  await inSlices(clock, await reportsOf(operations, clock), (shown) => {
    const hasIp = reportedIps(shown.record.content.metadata).includes(ip)
    if (hasIp && isLater(shown, newest)) newest = shown
  })
  if (newest) return presentReport(operations, newest)
  throw new RegistryError('instance_not_found', `No agent has reported the address "${ip}".`)
}
