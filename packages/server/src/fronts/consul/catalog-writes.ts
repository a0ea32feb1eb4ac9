/**
 * `catalog/register` and `catalog/deregister`, whose callers name the node themselves.
 *
 * @module
 */

import { invalidArgument, LIMITS } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, type PlainAnswer, type PlainRequest } from '../../http/frequent-calls.ts'
import type { Registration, WantedCheck } from '../../operations/index.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import { BODY_MAX_BYTES } from './agent-routes.ts'
import { senderOf } from './agent.ts'
import { unsupported } from './answers.ts'
import { catalogCheckIn, invalidCheck, textIn } from './check-body.ts'
import { Fields, jsonIn } from './fields.ts'
import { HIDDEN } from './options.ts'
import { checkDatacenter, Query } from './query.ts'
import { refuseNamespaces, serviceIn } from './service-body.ts'

interface Write {
  readonly request: PlainRequest
  readonly fields: Fields
  readonly node: string
}

const TRUE: PlainAnswer = { status: 200, headers: { 'content-type': JSON_TYPE }, body: 'true' }

export function addCatalogWrites(api: FastifyInstance): void {
  for (const [path, apply] of Object.entries({ register, deregister })) {
    declareFrequent(api, {
      method: 'PUT',
      url: `/catalog/${path}`,
      schema: HIDDEN,
      takes: 'bytes',
      bodyLimit: BODY_MAX_BYTES,
      handle: async (request) => {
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
        await apply({ request, fields, node })
        return TRUE
      },
    })
  }
}

async function register(write: Write): Promise<void> {
  const { request, fields, node } = write
  const [{ localIds }, from] = [request.operations, senderOf(request)]
  const given = fields.object('Service')
  const { serviceId, checks } = checksIn(fields)
  if (given && !given.isEmpty) {
    const { kept, ...service } = serviceIn(given, 'Service')
    if ((serviceId ?? kept.id) !== kept.id)
      throw invalidCheck('ServiceID must be the ID of Service')
    const registration = { ...kept, ...nodeIn(write, kept.id) }
    await localIds.register({ registration, checks, replacesChecks: false, from, ...service })
    return
  }
  if (serviceId === undefined) throw unsupported('nodes without a service', 'add Service')
  if (await localIds.changeChecks({ node, by: 'id', id: serviceId }, { added: checks, from }))
    return
  throw invalidCheck('the node has no service with its ServiceID; add Service')
}

async function deregister({ request, fields, node }: Write): Promise<void> {
  const { localIds } = request.operations
  const [id, removed] = [textIn(fields, 'ServiceID'), textIn(fields, 'CheckID')]
  if (id !== undefined) await localIds.deregister({ node, by: 'id', id })
  else if (removed === undefined) await localIds.deregister({ node })
  else
    await localIds.changeChecks(
      { node, by: 'check', id: removed },
      { removed, from: senderOf(request) },
    )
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
function nodeIn({ request, fields, node }: Write, id: string): Omit<Registration, 'id'> {
  const { resolver } = request.operations.localIds
  const old = resolver.firstOn(node, id)
  const isOfAgent = old !== undefined && old.registration.via !== 'catalog'
  const skipped = fields.flag('SkipNodeUpdate') === true ? resolver.firstOn(node) : undefined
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
