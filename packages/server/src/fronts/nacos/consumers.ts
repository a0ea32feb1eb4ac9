/**
 * Records a Nacos client as a consumer, under its application name and in the env of its namespace.
 *
 * @module
 */

import { HEADERS, isNacosPublic } from '@rollcall/protocol'
import type { LookUps, Operations } from '../../operations/index.ts'
import type { GrpcRequest } from './grpc/calls.ts'

export function namedLookUps(
  operations: Operations,
  headers: Readonly<Record<string, unknown>>,
  { label, tenant }: { readonly label?: string | undefined; readonly tenant: string },
): LookUps {
  const claim = headers[HEADERS.consumer]
  if (typeof claim === 'string') return operations.lookUps('nacos', claim)
  const app = [label, headers['client-appname'], headers['app']].find(isAppName)
  if (app === undefined) return operations.lookUps('nacos')
  const names = isNacosPublic(tenant) ? [app] : [app, tenant]
  const encoded = names.map((name) => encodeURIComponent(Buffer.from(name).toString()))
  return operations.lookUps('nacos', encoded.join('@'))
}

/** Calls `namedLookUps` for a gRPC naming call. */
export function lookUpsOfCall({ operations, headers, body, connection }: GrpcRequest): LookUps {
  const tenant = typeof body['namespace'] === 'string' ? body['namespace'] : ''
  return namedLookUps(operations, headers, { label: connection.labels['AppName'], tenant })
}

/** Clients send `unknown` if they were not given a name. */
function isAppName(name: unknown): name is string {
  return typeof name === 'string' && name !== '' && name !== 'unknown'
}
