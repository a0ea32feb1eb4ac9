/**
 * `catalog/register` and `catalog/deregister`, whose callers name the node themselves.
 *
 * @module
 */

import { invalidArgument, LIMITS } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import {
  declareFrequent,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import {
  NODE_ID,
  nodeFieldsOf,
  type CatalogEntry,
  type WantedCheck,
} from '../../../operations/index.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import { BODY_MAX_BYTES } from './agent-routes.ts'
import { senderOf } from '../agent.ts'
import { catalogCheckIn, textIn } from './check-body.ts'
import { BodyFields, jsonIn } from '../fields.ts'
import { HIDDEN } from '../options.ts'
import { checkDatacenter, Query } from '../query.ts'
import { refuseNamespaces, serviceIn } from './service-body.ts'

interface Write {
  readonly request: PlainRequest
  readonly fields: BodyFields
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
        const fields = new BodyFields(jsonIn(request.body))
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

async function register({ request, fields, node }: Write): Promise<void> {
  const given = fields.object('Service')
  await request.operations.namedNodes.register({
    node: nodeFieldsOf({
      node,
      nodeAddress: textIn(fields, 'Address'),
      nodeId: textIn(fields, 'ID'),
      nodeMeta: fields.textMap('NodeMeta'),
      nodeTagged: fields.textMap('TaggedAddresses'),
    }),
    keepsNode: fields.flag('SkipNodeUpdate') === true,
    ...(given?.isEmpty === false && { service: serviceIn(given, 'Service') }),
    checks: checksIn(fields),
    from: senderOf(request),
  })
}

async function deregister({ request, fields, node }: Write): Promise<void> {
  const { localIds, namedNodes } = request.operations
  const [id, removed] = [textIn(fields, 'ServiceID'), textIn(fields, 'CheckID')]
  if (id !== undefined) await namedNodes.deregisterService(node, id)
  else if (removed === undefined) await namedNodes.deregisterNode(node)
  else
    await localIds.change({ node, by: 'check', id: removed }, { removed, from: senderOf(request) })
}

function checksIn(fields: BodyFields): CatalogEntry['checks'] {
  const single = fields.object('Check')
  const given = [
    ...(single?.isEmpty === false ? [single] : []),
    ...(fields.objects('Checks') ?? []),
  ]
  const checks = new Map<string, WantedCheck[]>()
  for (const check of given) {
    const id = textIn(check, 'ServiceID') ?? NODE_ID
    const own = checks.get(id) ?? []
    own.push(catalogCheckIn(check))
    checks.set(id, own)
  }
  return checks
}
