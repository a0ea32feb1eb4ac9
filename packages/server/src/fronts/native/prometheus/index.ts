/**
 * The targets for the HTTP service discovery of Prometheus. After an error Prometheus keeps its last
 * list, so a list that may lack targets or labels is never sent.
 *
 * @module
 */

import { Readable } from 'node:stream'
import { RegistryError } from '@rollcall/protocol'
import { compareText, Slices, stepwise, type Clock } from '@rollcall/runtime'
import {
  checkComplete,
  placesOf,
  serviceKeyText,
  toReadSome,
  type LookUps,
  type ServiceKey,
} from '../../../operations/index.ts'
import { route, SENT } from '../../shared/declared-routes.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import { lookUpsOf } from '../../shared/readers.ts'
import { listOf } from '../../shared/requests/instance-filter.ts'
import { sorted } from '../../shared/answers/sorted.ts'
import type { Routes } from '../../shared/front.ts'
import { targetGroupOf, type Subject } from './groups.ts'
import {
  auxiliaryPortsOf,
  checkQuery,
  filterOf,
  instancesOf,
  machinesOf,
  servicesOf,
  type TargetsRequest,
} from './subjects.ts'

const CHUNK_CHARS = 64 * 1_024
const NO_NAMESPACES =
  'Prometheus gets only machines with a running agent; let its principal read namespaces, or send catalog=false'

export const prometheusRoutes: Routes = async (app, options) => {
  const { clock, log } = options

  route(app, 'GET /prometheus/targets', async (request, reply): Promise<typeof SENT> => {
    const { operations, query } = request
    checkQuery(query)
    const hasCatalog =
      query.catalog !== false && operations.caller.rights.allows(toReadSome('namespaces'))
    const reading = { operations, query, hasCatalog, slices: new Slices(clock) }
    const services = query.kind === 'machines' ? undefined : servicesOf(reading)
    if (services) note(lookUpsOf(request, 'prometheus'), reading, services)
    checkReading(reading)
    const lists = services
      ? listsOf(reading, services, await auxiliaryPortsOf(reading))
      : [await machinesOf(reading)]
    if (!services && !hasCatalog && query.catalog !== false) {
      const { principal, address: from } = operations.caller
      log.warn({ principal, from }, NO_NAMESPACES)
    }
    const chunks = Readable.from(encode(lists, reading, clock), { objectMode: false })
    void reply.type(JSON_TYPE).send(chunks)
    return SENT
  })
}

function note(
  lookUps: LookUps,
  { operations, query }: TargetsRequest,
  services: Iterable<ServiceKey | undefined>,
): void {
  const { env = operations.instances.place.env, prefix, service } = query
  if (listOf(service).length === 0) lookUps.all(env === '*' ? undefined : env, prefix)
  else for (const key of services) if (key) lookUps.service(key)
}

function checkReading({
  operations: { instances, catalog },
  query,
  hasCatalog,
}: TargetsRequest): void {
  checkComplete(instances)
  if (hasCatalog && !catalog.readNow()) {
    const message =
      'This node has no view of the catalog, so the targets would lack their namespaces; ask another node, or send catalog=false.'
    throw new RegistryError('unavailable', message)
  }
  // Throws for a namespace that is unknown or hidden.
  if (query.ns !== undefined) catalog.namespaces.get(query.ns)
}

async function* listsOf(
  reading: TargetsRequest,
  services: Iterable<ServiceKey | undefined>,
  ports: Map<string, Subject[]>,
): AsyncIterable<Subject[]> {
  for (const key of services) {
    if (key) {
      const text = serviceKeyText(key)
      yield await instancesOf(reading, key, ports.get(text))
      ports.delete(text)
    }
    if (reading.slices.isOver()) await reading.slices.pause()
  }
  // These services have no instances.
  yield* ports.values()
}

/**
 * Encodes the targets as JSON. Each list is read only when it is reached, and encoding proceeds at
 * the speed of the client.
 */
async function* encode(
  lists: AsyncIterable<Subject[]> | Iterable<Subject[]>,
  { operations, query, slices }: TargetsRequest,
  clock: Clock,
): AsyncGenerator<string> {
  const fits = filterOf(query)
  let text = '['
  let separator = ''
  for await (const list of lists) {
    for (const subject of await stepwise(clock, sorted(list, byPlace))) {
      if (slices.isOver()) await slices.pause()
      if (!fits(subject)) continue
      const addresses = operations.locations.offered(subject, operations.caller.address)
      const group = targetGroupOf(subject, placesOf(subject.facts, addresses), query.port)
      if (!group) continue
      text += separator + JSON.stringify(group)
      separator = ','
      if (text.length < CHUNK_CHARS) continue
      yield text
      text = ''
    }
  }
  yield `${text}]`
}

function byPlace(left: Subject, right: Subject): number {
  return compareText(left.id, right.id) || compareText(left.zone, right.zone)
}
