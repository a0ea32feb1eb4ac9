/**
 * `/agent`: requests of agents, and reads of their reports.
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import type { Operations } from '../../operations/index.ts'
import { FormFields } from '../shared/form-fields.ts'
import { sendData, sendDone, sendPieces } from './answers.ts'
import { Body, propertiesOf } from './bodies.ts'
import { nsOf, pathOf } from './ns.ts'
import { readReport } from './report.ts'
import { reportsOf, type ReportJson } from './reports.ts'
import { asMachine, hostnameOf, resourceOf } from './rows.ts'

const schema = { hide: true }

/** Adds the routes for agents, with JSON bodies. */
export function addAgentWrites(api: FastifyInstance): void {
  api.post('/agent/ns', { schema }, async ({ body, operations }, reply) => {
    const { namespaces, machines } = operations.catalog
    const machine = propertiesOf('body', body ?? {})
    const hostname = hostnameOf(machine)
    const { properties: given } = resourceOf(machine)
    const { places } = await machines.register(hostname, asMachine(withIp(given)))
    operations.machineReports.renew(hostname)
    const ids = Array.from(places, ([path, id]) => [nsOf(path, namespaces), id] as const)
    return sendData(reply, Object.fromEntries(ids))
  })

  api.route({
    // The original's documentation has PUT, its code POST.
    method: ['POST', 'PUT'],
    url: '/agent/report',
    schema,
    handler: async ({ body, operations }, reply) => {
      await operations.machineReports.report(readReport(new Body(body)))
      return sendDone(reply)
    },
  })
}

/** Adds the routes that read reports. */
export function addAgentReads(api: FastifyInstance): void {
  api.get('/agents', { schema }, ({ operations }, reply) =>
    sendPieces(reply, objectOf(reportsOf(operations))),
  )

  api.get('/agent', { schema }, (request, reply) => {
    const { operations } = request
    const { catalog } = operations
    const fields = new FormFields(request)
    const [ip, ns] = [fields.text('ip'), fields.text('ns')]
    if (ip !== '') return sendData(reply, newestAt(operations, ip))
    if (ns === '') throw invalidArgument('ip or ns is missing.', { field: 'ip' })
    const { path } = catalog.namespaces.get(pathOf(ns, catalog.namespaces))
    const isThere = (hostname: string) =>
      catalog.machines.find(hostname).some((row) => isAtOrBelow(row.ns, path))
    return sendPieces(reply, listOf(reportsOf(operations), isThere))
  })
}

/** The original's code has `ip`, its documentation `ips`. */
function withIp({ ips, ...properties }: Readonly<Record<string, string>>) {
  return ips === undefined || properties['ip'] !== undefined
    ? properties
    : { ...properties, ip: ips }
}

function newestAt(operations: Operations, ip: string): ReportJson {
  let newest: ReportJson | undefined
  for (const [, report] of reportsOf(operations)) {
    if (!report.newiplist.includes(ip)) continue
    if (!newest || report.utime > newest.utime) newest = report
  }
  if (newest) return newest
  throw new RegistryError('instance_not_found', `No agent has reported the address "${ip}".`)
}

function isAtOrBelow(path: string, above: string): boolean {
  return above === '' || path === above || path.startsWith(`${above}/`)
}

function* listOf(
  entries: Iterable<readonly [string, unknown]>,
  isWanted: (name: string) => boolean,
): Iterable<string> {
  let separator = '['
  for (const [name, value] of entries) {
    if (!isWanted(name)) continue
    yield separator + JSON.stringify(value)
    separator = ','
  }
  yield separator === '[' ? '[]' : ']'
}

function* objectOf(entries: Iterable<readonly [string, unknown]>): Iterable<string> {
  let separator = '{'
  for (const [name, value] of entries) {
    yield `${separator}${JSON.stringify(name)}:${JSON.stringify(value)}`
    separator = ','
  }
  yield separator === '{' ? '{}' : '}'
}
