/**
 * The methods of etcd that the engine calls, with their serializers.
 *
 * @module
 */

import { fromJSON, type MethodDefinition, type ServiceDefinition } from '@grpc/proto-loader'
import { invariant } from '@rollcall/runtime'
import { ENUMS, MESSAGES, type Fields, type MessageName } from './messages.ts'
import type { Received, Sent } from './messages.ts'

type Rpc = readonly [path: string, request: MessageName, response: MessageName, kind?: 'stream']

const RPCS = {
  range: ['KV/Range', 'RangeRequest', 'RangeResponse'],
  txn: ['KV/Txn', 'TxnRequest', 'TxnResponse'],
  compact: ['KV/Compact', 'CompactRequest', 'Empty'],
  watch: ['Watch/Watch', 'WatchRequest', 'WatchResponse', 'stream'],
  grant: ['Lease/LeaseGrant', 'GrantRequest', 'LeaseTtl'],
  revoke: ['Lease/LeaseRevoke', 'LeaseId', 'RevokeResponse'],
  keepAlive: ['Lease/LeaseKeepAlive', 'LeaseId', 'LeaseRenewed', 'stream'],
  timeToLive: ['Lease/LeaseTimeToLive', 'TimeToLiveRequest', 'LeaseState'],
  memberList: ['Cluster/MemberList', 'Empty', 'MemberList'],
  memberAdd: ['Cluster/MemberAdd', 'MemberAddRequest', 'MemberAddResponse'],
  memberRemove: ['Cluster/MemberRemove', 'MemberId', 'MemberList'],
  memberUpdate: ['Cluster/MemberUpdate', 'MemberUpdateRequest', 'Empty'],
  memberPromote: ['Cluster/MemberPromote', 'MemberId', 'MemberList'],
  status: ['Maintenance/Status', 'Empty', 'MemberStatus'],
  alarm: ['Maintenance/Alarm', 'AlarmRequest', 'AlarmResponse'],
  defragment: ['Maintenance/Defragment', 'Empty', 'Empty'],
  /** Only the leader accepts it. */
  moveLeader: ['Maintenance/MoveLeader', 'MoveLeaderRequest', 'Empty'],
  authenticate: ['Auth/Authenticate', 'AuthenticateRequest', 'AuthenticateResponse'],
} as const satisfies Record<string, Rpc>

type Rpcs = typeof RPCS
type Descriptor = Parameters<typeof fromJSON>[0]

/** The services, with the serializers of their messages. */
export const definition = fromJSON(descriptor(), { longs: String, defaults: true })

export interface Method<Request, Response> {
  readonly path: string
  readonly serialize: (request: Request) => Buffer
  readonly deserialize: (bytes: Buffer) => Response
}

export const METHODS = Object.fromEntries(
  Object.entries(RPCS).map(([key, [rpc]]) => {
    const { path, requestSerialize, responseDeserialize } = find(rpc)
    return [key, { path, serialize: requestSerialize, deserialize: responseDeserialize }]
  }),
) as { readonly [Key in keyof Rpcs]: Method<Sent<Rpcs[Key][1]>, Received<Rpcs[Key][2]>> }

/** Lease ids use all 64 bits. Without the package `long`, protobufjs would round them. */
const ODD = '9007199254740993'
const { requestDeserialize } = find('Lease/LeaseRevoke')
invariant(
  (requestDeserialize(METHODS.revoke.serialize({ ID: ODD })) as Received<'LeaseId'>).ID === ODD,
  'protobufjs needs the package "long"; install it',
)

/** Returns the tables in the JSON format of protobufjs. */
function descriptor(): Descriptor {
  const parts = new Map<string, { methods?: object; values?: object }>()
  for (const [name, values] of Object.entries(ENUMS)) parts.set(name, { values })
  for (const [name, fields] of Object.entries(MESSAGES)) parts.set(name, describe(fields))
  for (const [rpc, requestType, responseType, kind] of Object.values<Rpc>(RPCS)) {
    const [service = '', name = ''] = rpc.split('/')
    const stream = kind && { requestStream: true, responseStream: true }
    const methods = {
      ...parts.get(service)?.methods,
      [name]: { requestType, responseType, ...stream },
    }
    parts.set(service, { methods })
  }
  return { nested: { etcdserverpb: { nested: Object.fromEntries(parts) } } } as Descriptor
}

function describe(message: Fields): object {
  const fields: Record<string, object> = {}
  // A field that may be absent is a `oneof` of its own. Otherwise it would get a default.
  const oneofs: Record<string, object> = {}
  for (const [name, [id, type, rule]] of Object.entries(message)) {
    fields[name] = { id, type, ...(rule?.endsWith('list') && { rule: 'repeated' }) }
    if (rule === 'optional' || rule === 'choice') oneofs[`_${name}`] = { oneof: [name] }
  }
  return { fields, oneofs }
}

function find(rpc: string): MethodDefinition<object, object> {
  const [service, name = ''] = rpc.split('/')
  const { [name]: found } = definition[`etcdserverpb.${service}`] as ServiceDefinition
  return found as MethodDefinition<object, object>
}
