/**
 * `catalog/register` and `catalog/deregister`, whose callers name the node themselves.
 *
 * @module
 */

import { invalidArgument, LIMITS } from '@rollcall/protocol'
import { appendTo } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, type PlainRequest } from '../../../http/frequent-calls.ts'
import {
  NODE_ID,
  nodeFieldsOf,
  type CatalogEntry,
  type WantedCheck,
} from '../../../consul/index.ts'
import { YES } from '../answers.ts'
import { BODY_MAX_BYTES } from './agent-routes.ts'
import { senderOf } from '../agent.ts'
import { catalogCheckIn, textIn } from './check-body.ts'
import { BodyFields, jsonIn } from '../fields.ts'
import type { ConsulOptions } from '../options.ts'
import { checkDatacenter, Query } from '../query.ts'
import { refuseNamespaces, serviceIn } from './service-body.ts'

interface Write extends Pick<ConsulOptions, 'consul'> {
  readonly request: PlainRequest
  readonly fields: BodyFields
  readonly node: string
}

export function addCatalogWrites(api: FastifyInstance, { consul }: ConsulOptions): void {
  for (const [path, apply] of Object.entries({ register, deregister })) {
    declareFrequent(api, {
      method: 'PUT',
      url: `/catalog/${path}`,
      takes: 'bytes',
      bodyLimit: BODY_MAX_BYTES,
      handle: async (request) => {
        await start(consul, request, apply)
        return YES
      },
    })
  }
}

/**
 * Reads the request, and starts its write. It is not `async`, because a suspended function would
 * keep the parsed body in memory until the commit, and each garbage collection would copy it.
 */
function start(
  consul: Write['consul'],
  request: PlainRequest,
  apply: (write: Write) => Promise<void>,
): Promise<void> {
  const fields = new BodyFields(jsonIn(request.body))
  const datacenter = textIn(fields, 'Datacenter') ?? new Query(request).text('dc')
  checkDatacenter(datacenter, request.operations, 'own')
  refuseNamespaces(fields)
  const node = textIn(fields, 'Node')
  if (node === undefined || node.length > LIMITS.hostnameMaxLength) {
    throw invalidArgument(`Must provide a Node of 1 to ${LIMITS.hostnameMaxLength} characters.`)
  }
  return apply({ consul, request, fields, node })
}

function register({ consul, request, fields, node }: Write): Promise<void> {
  const given = fields.object('Service')
  return consul.catalogWriter(request.operations).register({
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

async function deregister({ consul, request, fields, node }: Write): Promise<void> {
  const { operations } = request
  const id = textIn(fields, 'ServiceID')
  const removed = textIn(fields, 'CheckID')
  if (id !== undefined) await consul.catalogWriter(operations).deregisterService(node, id)
  else if (removed === undefined) await consul.deregisterNode(operations, node)
  else {
    const change = { removed, from: senderOf(request) }
    await consul.registrar(operations).change({ node, by: 'check', id: removed }, change)
  }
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
    appendTo(checks, id, catalogCheckIn(check))
  }
  return checks
}
