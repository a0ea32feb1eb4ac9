/**
 * `catalog/register` and `catalog/deregister`, whose callers name the node themselves.
 *
 * @module
 */

import { invalidArgument, LIMITS } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, type PlainAnswer, type PlainRequest } from '../../http/frequent-calls.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import { BODY_MAX_BYTES } from './agent-routes.ts'
import { unsupported } from './answers.ts'
import { catalogCheckIn, invalidCheck, textIn, type WantedCheck } from './check-body.ts'
import { Fields, jsonIn } from './fields.ts'
import { HIDDEN } from './options.ts'
import { checkDatacenter, Query } from './query.ts'
import { checkComplete, demandSome, demandWrite, type Registrar } from './registrar.ts'
import { inBoth, type Indexed } from './registration-index.ts'
import type { Registration } from './registration.ts'
import { refuseNamespaces, serviceIn } from './service-body.ts'

interface Write {
  readonly registrar: Registrar
  readonly request: PlainRequest
  readonly fields: Fields
  readonly node: string
}

const TRUE: PlainAnswer = { status: 200, headers: { 'content-type': JSON_TYPE }, body: 'true' }

export function addCatalogWrites(api: FastifyInstance, registrar: Registrar): void {
  for (const [path, apply] of Object.entries({ register, deregister })) {
    declareFrequent(api, {
      method: 'PUT',
      url: `/catalog/${path}`,
      schema: HIDDEN,
      takes: 'bytes',
      bodyLimit: BODY_MAX_BYTES,
      handle: async (request) => {
        demandSome(request.operations)
        const fields = new Fields(jsonIn(request.body))
        const datacenter = textIn(fields, 'Datacenter') ?? new Query(request).text('dc')
        checkDatacenter(datacenter, request.operations)
        refuseNamespaces(fields)
        const node = textIn(fields, 'Node')
        if (node === undefined || node.length > LIMITS.hostnameMaxLength) {
          throw invalidArgument(
            `Must provide a Node of 1 to ${LIMITS.hostnameMaxLength} characters.`,
          )
        }
        await apply({ registrar, request, fields, node })
        return TRUE
      },
    })
  }
}

async function register(write: Write): Promise<void> {
  const { registrar, request, fields } = write
  const given = fields.object('Service')
  const { serviceId, checks } = checksIn(fields)
  if (given && !given.isEmpty) {
    const { kept, ...service } = serviceIn(given, 'Service')
    if ((serviceId ?? kept.id) !== kept.id)
      throw invalidCheck('ServiceID must be the ID of Service')
    const registration = { ...kept, ...nodeIn(write, kept.id) }
    await registrar.register(request, { ...service, registration, checks, replacesChecks: false })
    return
  }
  if (serviceId === undefined) throw unsupported('nodes without a service', 'add Service')
  const [found] = findToWrite(write, 'id', serviceId)
  if (found && (await registrar.changeChecks(request, found, { added: checks }))) return
  throw invalidCheck('the node has no service with its ServiceID; add Service')
}

async function deregister(write: Write): Promise<void> {
  const { registrar, request, fields, node } = write
  const [serviceId, removed] = [textIn(fields, 'ServiceID'), textIn(fields, 'CheckID')]
  if (serviceId === undefined && removed !== undefined) {
    const all = findToWrite(write, 'check', removed)
    await Promise.all(all.map((one) => registrar.changeChecks(request, one, { removed })))
    return
  }
  const all =
    serviceId === undefined ? findToWrite(write, 'node', node) : findToWrite(write, 'id', serviceId)
  await Promise.all(all.map((one) => registrar.deregister(request.operations, one)))
}

function findToWrite(write: Write, by: 'id' | 'check' | 'node', text: string): Indexed[] {
  const { registrar, request, node } = write
  const found = inBoth(registrar.index.find('node', node), registrar.index.find(by, text))
  if (found.length === 0) checkComplete(request.operations)
  demandWrite(request.operations, found)
  return found
}

function checksIn(fields: Fields): { serviceId: string | undefined; checks: WantedCheck[] } {
  const single = fields.object('Check')
  const given = [
    ...(single?.isEmpty === false ? [single] : []),
    ...(fields.objects('Checks') ?? []),
  ]
  const ids = new Set(given.map((check) => textIn(check, 'ServiceID')))
  if (ids.has(undefined)) throw unsupported('checks of a node', 'set ServiceID in each check')
  if (ids.size > 1) throw unsupported('checks of several services at once', 'send one request each')
  return { serviceId: [...ids][0], checks: given.map(catalogCheckIn) }
}

/** A service of an agent stays with that agent. */
function nodeIn({ registrar, fields, node }: Write, id: string): Omit<Registration, 'id'> {
  const onNode = registrar.index.find('node', node)
  const [old] = inBoth(onNode, registrar.index.find('id', id))
  const [neighbour] = onNode
  const isOfAgent = old !== undefined && old.registration.via !== 'catalog'
  const skipped = fields.flag('SkipNodeUpdate') === true ? neighbour : undefined
  const known = (isOfAgent ? old : skipped)?.registration
  const nodeAddress = known ? (known.nodeAddress ?? node) : textIn(fields, 'Address')
  if (nodeAddress === undefined) throw invalidArgument('Must provide the Address of the node.')
  const via = isOfAgent ? old.registration.via : 'catalog'
  const nodeId = known ? known.nodeId : textIn(fields, 'ID')
  const nodeMeta = known ? known.nodeMeta : fields.textMap('NodeMeta')
  const nodeTagged = known ? known.nodeTagged : fields.textMap('TaggedAddresses')
  return {
    node,
    nodeAddress,
    ...(via && { via }),
    ...(nodeId !== undefined && { nodeId }),
    ...(nodeMeta && { nodeMeta }),
    ...(nodeTagged && { nodeTagged }),
  }
}
