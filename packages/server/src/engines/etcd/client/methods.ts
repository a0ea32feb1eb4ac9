/**
 * The methods of etcd that the engine calls, with their serializers.
 *
 * @module
 */

import { fromJSON, type MethodDefinition, type ServiceDefinition } from '@grpc/proto-loader'
import { invariant } from '@rollcall/runtime'
import { DESCRIPTOR, type LeaseId, type Rpcs } from './messages.ts'

/** The services, with the serializers of their messages. */
export const definition = fromJSON(JSON.parse(DESCRIPTOR) as Parameters<typeof fromJSON>[0], {
  longs: String,
  defaults: true,
})

export interface Method<Request, Response> {
  readonly path: string
  readonly serialize: (request: Request) => Buffer
  readonly deserialize: (bytes: Buffer) => Response
}

export const METHODS = {
  range: method('KV/Range'),
  txn: method('KV/Txn'),
  compact: method('KV/Compact'),
  watch: method('Watch/Watch'),
  grant: method('Lease/LeaseGrant'),
  revoke: method('Lease/LeaseRevoke'),
  keepAlive: method('Lease/LeaseKeepAlive'),
  timeToLive: method('Lease/LeaseTimeToLive'),
  memberList: method('Cluster/MemberList'),
  memberAdd: method('Cluster/MemberAdd'),
  memberRemove: method('Cluster/MemberRemove'),
  memberUpdate: method('Cluster/MemberUpdate'),
  memberPromote: method('Cluster/MemberPromote'),
  status: method('Maintenance/Status'),
  alarm: method('Maintenance/Alarm'),
  defragment: method('Maintenance/Defragment'),
  /** Only the leader accepts it. */
  moveLeader: method('Maintenance/MoveLeader'),
  authenticate: method('Auth/Authenticate'),
} as const

/** Lease ids use all 64 bits. Without the package `long`, protobufjs would round them. */
const ODD = '9007199254740993'
const { requestDeserialize } = find('Lease/LeaseRevoke')
invariant(
  (requestDeserialize(METHODS.revoke.serialize({ ID: ODD })) as LeaseId).ID === ODD,
  'protobufjs needs the package "long"; install it',
)

function method<Name extends keyof Rpcs>(name: Name): Method<Rpcs[Name][0], Rpcs[Name][1]> {
  const { path, requestSerialize, responseDeserialize } = find(name)
  return {
    path,
    serialize: (request) => requestSerialize(request),
    deserialize: (bytes) => responseDeserialize(bytes),
  }
}

function find(rpc: keyof Rpcs): MethodDefinition<object, object> {
  const [service, name = ''] = rpc.split('/')
  const { [name]: found } = definition[`etcdserverpb.${service}`] as ServiceDefinition
  return found as MethodDefinition<object, object>
}
