// Generated from etcd.proto by `npm run docs`. Do not edit.

/** A 64-bit number in a request. In responses, all 64-bit numbers are strings. */
export type Int64 = number | string

export const RESULT = { equal: 0, greater: 1, less: 2 } as const

export const TARGET = { version: 0, create: 1, mod: 2, value: 3, lease: 4 } as const

export const EVENT = { put: 0, delete: 1 } as const

export const ALARM_TYPE = { none: 0, noSpace: 1, corrupt: 2 } as const

export const ALARM_ACTION = { get: 0, activate: 1, deactivate: 2 } as const

export type Empty = object

export type Header = {
  readonly cluster_id: string
  /** The member that answers. */
  readonly member_id: string
  readonly revision: string
  /** Each leader has a new term. */
  readonly raft_term: string
}

export type EtcdKeyValue = {
  readonly key: Buffer
  readonly create_revision: string
  readonly mod_revision: string
  readonly value: Buffer
  readonly lease: string
}

/** One key, or all keys from `key` up to `range_end`. */
export type KeySpan = {
  readonly key: Buffer
  readonly range_end?: Buffer
}

export type RangeRequest = {
  readonly key: Buffer
  readonly range_end?: Buffer
  readonly limit?: number
  readonly revision?: number
  readonly serializable?: boolean
  readonly keys_only?: boolean
  readonly count_only?: boolean
  readonly min_mod_revision?: number
}

export type RangeResponse = {
  readonly header: Header | null
  readonly kvs: readonly EtcdKeyValue[]
  readonly more: boolean
  readonly count: string
}

export type PutRequest = {
  readonly key: Buffer
  readonly value: Uint8Array
  readonly lease?: Int64
}

export type DeleteResponse = {
  readonly deleted: string
}

export type RequestOp = (
  | { readonly request_range: RangeRequest }
  | { readonly request_put: PutRequest }
  | { readonly request_delete_range: KeySpan }
  | { readonly request_txn: TxnRequest }
)

export type ResponseOp = {
  readonly response_range?: RangeResponse
  readonly response_put?: Empty
  readonly response_delete_range?: DeleteResponse
  readonly response_txn?: TxnResponse
}

export type CompareRequest = {
  readonly result: 0 | 1 | 2
  readonly target: 0 | 1 | 2 | 3 | 4
  readonly key: Buffer
  readonly range_end?: Buffer
} & (
  | { readonly create_revision: number }
  | { readonly mod_revision: number }
  | { readonly value: Uint8Array }
  | { readonly lease: Int64 }
)

export type TxnRequest = {
  readonly compare: readonly CompareRequest[]
  readonly success: readonly RequestOp[]
  readonly failure?: readonly RequestOp[]
}

export type TxnResponse = {
  readonly header: Header | null
  readonly succeeded: boolean
  readonly responses: readonly ResponseOp[]
}

export type CompactRequest = {
  readonly revision: number
  /** Return when the revisions are deleted from the database. */
  readonly physical: boolean
}

export type WatchEvent = {
  readonly type: 0 | 1
  readonly kv: EtcdKeyValue
}

export type WatchRequest = {
  readonly create_request: WatchStart
}

export type WatchStart = {
  readonly key: Buffer
  readonly range_end?: Buffer
  readonly start_revision: number
}

export type WatchResponse = {
  readonly header: Header | null
  readonly created: boolean
  readonly canceled: boolean
  readonly compact_revision: string
  readonly cancel_reason: string
  readonly events: readonly WatchEvent[]
}

export type GrantRequest = {
  readonly TTL: number
  readonly ID: Int64
}

export type LeaseTtl = {
  readonly ID: string
  /** In seconds. 0 or less if the lease does not exist. */
  readonly TTL: string
}

export type LeaseId = {
  readonly ID: Int64
}

export type RevokeResponse = {
  readonly header: Header | null
}

export type LeaseRenewed = {
  /** The header shows the state of the member before the renewal. */
  readonly header: Header | null
  readonly ID: string
  readonly TTL: string
}

export type TimeToLiveRequest = {
  readonly ID: Int64
  readonly keys: boolean
}

export type LeaseState = {
  readonly header: Header | null
  readonly ID: string
  readonly TTL: string
  readonly grantedTTL: string
  readonly keys: readonly Buffer[]
}

export type EtcdMember = {
  readonly ID: string
  /** Empty if the member has never been started. */
  readonly name: string
  /** The URLs at which the other members reach this member. */
  readonly peerURLs: readonly string[]
  readonly clientURLs: readonly string[]
  readonly isLearner: boolean
}

export type MemberId = {
  readonly ID: Int64
}

export type MemberList = {
  readonly members: readonly EtcdMember[]
}

export type MemberAddRequest = {
  readonly peerURLs: readonly string[]
  readonly isLearner: boolean
}

export type MemberAddResponse = {
  readonly member: EtcdMember
  readonly members: readonly EtcdMember[]
}

export type MemberUpdateRequest = {
  readonly ID: Int64
  readonly peerURLs: readonly string[]
}

export type AlarmRequest = {
  readonly action: 0 | 1 | 2
  readonly memberID?: Int64
  readonly alarm?: 0 | 1 | 2
}

export type Alarm = {
  readonly memberID: string
  readonly alarm: 0 | 1 | 2
}

export type AlarmResponse = {
  readonly alarms: readonly Alarm[]
}

export type MoveLeaderRequest = {
  readonly targetID: Int64
}

export type MemberStatus = {
  readonly header: Header | null
  readonly version: string
  readonly dbSize: string
  /** The id of the leader, or "0" if the member knows none. */
  readonly leader: string
  readonly raftIndex: string
  readonly errors: readonly string[]
  readonly dbSizeInUse: string
  /** In bytes. "0" before 3.6, and negative without a quota. */
  readonly dbSizeQuota: string
}

export type AuthenticateRequest = {
  readonly name: string
  readonly password: string
}

export type AuthenticateResponse = {
  readonly token: string
}

/** The request and the response of each method. */
export interface Rpcs {
  readonly 'KV/Range': [RangeRequest, RangeResponse]
  readonly 'KV/Txn': [TxnRequest, TxnResponse]
  readonly 'KV/Compact': [CompactRequest, Empty]
  readonly 'Watch/Watch': [WatchRequest, WatchResponse]
  readonly 'Lease/LeaseGrant': [GrantRequest, LeaseTtl]
  readonly 'Lease/LeaseRevoke': [LeaseId, RevokeResponse]
  readonly 'Lease/LeaseKeepAlive': [LeaseId, LeaseRenewed]
  readonly 'Lease/LeaseTimeToLive': [TimeToLiveRequest, LeaseState]
  readonly 'Cluster/MemberAdd': [MemberAddRequest, MemberAddResponse]
  readonly 'Cluster/MemberRemove': [MemberId, MemberList]
  readonly 'Cluster/MemberList': [Empty, MemberList]
  readonly 'Cluster/MemberPromote': [MemberId, MemberList]
  readonly 'Cluster/MemberUpdate': [MemberUpdateRequest, Empty]
  readonly 'Maintenance/Alarm': [AlarmRequest, AlarmResponse]
  readonly 'Maintenance/Status': [Empty, MemberStatus]
  readonly 'Maintenance/Defragment': [Empty, Empty]
  readonly 'Maintenance/MoveLeader': [MoveLeaderRequest, Empty]
  readonly 'Auth/Authenticate': [AuthenticateRequest, AuthenticateResponse]
}

/** As JSON, so that a bundle needs no file at run time. */
export const DESCRIPTOR: string = '{"nested":{"etcdserverpb":{"nested":{"KV":{"methods":{"Range":{"requestType":"RangeRequest","responseType":"RangeResponse"},"Txn":{"requestType":"TxnRequest","responseType":"TxnResponse"},"Compact":{"requestType":"CompactRequest","responseType":"Empty"}}},"Watch":{"methods":{"Watch":{"requestType":"WatchRequest","requestStream":true,"responseType":"WatchResponse","responseStream":true}}},"Lease":{"methods":{"LeaseGrant":{"requestType":"GrantRequest","responseType":"LeaseTtl"},"LeaseRevoke":{"requestType":"LeaseId","responseType":"RevokeResponse"},"LeaseKeepAlive":{"requestType":"LeaseId","requestStream":true,"responseType":"LeaseRenewed","responseStream":true},"LeaseTimeToLive":{"requestType":"TimeToLiveRequest","responseType":"LeaseState"}}},"Cluster":{"methods":{"MemberAdd":{"requestType":"MemberAddRequest","responseType":"MemberAddResponse"},"MemberRemove":{"requestType":"MemberId","responseType":"MemberList"},"MemberList":{"requestType":"Empty","responseType":"MemberList"},"MemberPromote":{"requestType":"MemberId","responseType":"MemberList"},"MemberUpdate":{"requestType":"MemberUpdateRequest","responseType":"Empty"}}},"Maintenance":{"methods":{"Alarm":{"requestType":"AlarmRequest","responseType":"AlarmResponse"},"Status":{"requestType":"Empty","responseType":"MemberStatus"},"Defragment":{"requestType":"Empty","responseType":"Empty"},"MoveLeader":{"requestType":"MoveLeaderRequest","responseType":"Empty"}}},"Auth":{"methods":{"Authenticate":{"requestType":"AuthenticateRequest","responseType":"AuthenticateResponse"}}},"Empty":{"fields":{}},"Header":{"fields":{"cluster_id":{"type":"uint64","id":1},"member_id":{"type":"uint64","id":2},"revision":{"type":"int64","id":3},"raft_term":{"type":"uint64","id":4}}},"EtcdKeyValue":{"fields":{"key":{"type":"bytes","id":1},"create_revision":{"type":"int64","id":2},"mod_revision":{"type":"int64","id":3},"value":{"type":"bytes","id":5},"lease":{"type":"int64","id":6}}},"KeySpan":{"oneofs":{"_range_end":{"oneof":["range_end"]}},"fields":{"key":{"type":"bytes","id":1},"range_end":{"type":"bytes","id":2,"options":{"proto3_optional":true}}}},"RangeRequest":{"oneofs":{"_range_end":{"oneof":["range_end"]},"_limit":{"oneof":["limit"]},"_revision":{"oneof":["revision"]},"_serializable":{"oneof":["serializable"]},"_keys_only":{"oneof":["keys_only"]},"_count_only":{"oneof":["count_only"]},"_min_mod_revision":{"oneof":["min_mod_revision"]}},"fields":{"key":{"type":"bytes","id":1},"range_end":{"type":"bytes","id":2,"options":{"proto3_optional":true}},"limit":{"type":"int64","id":3,"options":{"proto3_optional":true}},"revision":{"type":"int64","id":4,"options":{"proto3_optional":true}},"serializable":{"type":"bool","id":7,"options":{"proto3_optional":true}},"keys_only":{"type":"bool","id":8,"options":{"proto3_optional":true}},"count_only":{"type":"bool","id":9,"options":{"proto3_optional":true}},"min_mod_revision":{"type":"int64","id":10,"options":{"proto3_optional":true}}}},"RangeResponse":{"fields":{"header":{"type":"Header","id":1},"kvs":{"rule":"repeated","type":"EtcdKeyValue","id":2},"more":{"type":"bool","id":3},"count":{"type":"int64","id":4}}},"PutRequest":{"oneofs":{"_lease":{"oneof":["lease"]}},"fields":{"key":{"type":"bytes","id":1},"value":{"type":"bytes","id":2},"lease":{"type":"int64","id":3,"options":{"proto3_optional":true}}}},"DeleteResponse":{"fields":{"deleted":{"type":"int64","id":2}}},"RequestOp":{"oneofs":{"request":{"oneof":["request_range","request_put","request_delete_range","request_txn"]}},"fields":{"request_range":{"type":"RangeRequest","id":1},"request_put":{"type":"PutRequest","id":2},"request_delete_range":{"type":"KeySpan","id":3},"request_txn":{"type":"TxnRequest","id":4}}},"ResponseOp":{"oneofs":{"response":{"oneof":["response_range","response_put","response_delete_range","response_txn"]}},"fields":{"response_range":{"type":"RangeResponse","id":1},"response_put":{"type":"Empty","id":2},"response_delete_range":{"type":"DeleteResponse","id":3},"response_txn":{"type":"TxnResponse","id":4}}},"Result":{"values":{"EQUAL":0,"GREATER":1,"LESS":2}},"Target":{"values":{"VERSION":0,"CREATE":1,"MOD":2,"VALUE":3,"LEASE":4}},"CompareRequest":{"oneofs":{"target_union":{"oneof":["create_revision","mod_revision","value","lease"]},"_range_end":{"oneof":["range_end"]}},"fields":{"result":{"type":"Result","id":1},"target":{"type":"Target","id":2},"key":{"type":"bytes","id":3},"create_revision":{"type":"int64","id":5},"mod_revision":{"type":"int64","id":6},"value":{"type":"bytes","id":7},"lease":{"type":"int64","id":8},"range_end":{"type":"bytes","id":64,"options":{"proto3_optional":true}}}},"TxnRequest":{"fields":{"compare":{"rule":"repeated","type":"CompareRequest","id":1},"success":{"rule":"repeated","type":"RequestOp","id":2},"failure":{"rule":"repeated","type":"RequestOp","id":3}}},"TxnResponse":{"fields":{"header":{"type":"Header","id":1},"succeeded":{"type":"bool","id":2},"responses":{"rule":"repeated","type":"ResponseOp","id":3}}},"CompactRequest":{"fields":{"revision":{"type":"int64","id":1},"physical":{"type":"bool","id":2}}},"Event":{"values":{"PUT":0,"DELETE":1}},"WatchEvent":{"fields":{"type":{"type":"Event","id":1},"kv":{"type":"EtcdKeyValue","id":2}}},"WatchRequest":{"fields":{"create_request":{"type":"WatchStart","id":1}}},"WatchStart":{"oneofs":{"_range_end":{"oneof":["range_end"]}},"fields":{"key":{"type":"bytes","id":1},"range_end":{"type":"bytes","id":2,"options":{"proto3_optional":true}},"start_revision":{"type":"int64","id":3}}},"WatchResponse":{"fields":{"header":{"type":"Header","id":1},"created":{"type":"bool","id":3},"canceled":{"type":"bool","id":4},"compact_revision":{"type":"int64","id":5},"cancel_reason":{"type":"string","id":6},"events":{"rule":"repeated","type":"WatchEvent","id":11}}},"GrantRequest":{"fields":{"TTL":{"type":"int64","id":1},"ID":{"type":"int64","id":2}}},"LeaseTtl":{"fields":{"ID":{"type":"int64","id":2},"TTL":{"type":"int64","id":3}}},"LeaseId":{"fields":{"ID":{"type":"int64","id":1}}},"RevokeResponse":{"fields":{"header":{"type":"Header","id":1}}},"LeaseRenewed":{"fields":{"header":{"type":"Header","id":1},"ID":{"type":"int64","id":2},"TTL":{"type":"int64","id":3}}},"TimeToLiveRequest":{"fields":{"ID":{"type":"int64","id":1},"keys":{"type":"bool","id":2}}},"LeaseState":{"fields":{"header":{"type":"Header","id":1},"ID":{"type":"int64","id":2},"TTL":{"type":"int64","id":3},"grantedTTL":{"type":"int64","id":4},"keys":{"rule":"repeated","type":"bytes","id":5}}},"EtcdMember":{"fields":{"ID":{"type":"uint64","id":1},"name":{"type":"string","id":2},"peerURLs":{"rule":"repeated","type":"string","id":3},"clientURLs":{"rule":"repeated","type":"string","id":4},"isLearner":{"type":"bool","id":5}}},"MemberId":{"fields":{"ID":{"type":"uint64","id":1}}},"MemberList":{"fields":{"members":{"rule":"repeated","type":"EtcdMember","id":2}}},"MemberAddRequest":{"fields":{"peerURLs":{"rule":"repeated","type":"string","id":1},"isLearner":{"type":"bool","id":2}}},"MemberAddResponse":{"fields":{"member":{"type":"EtcdMember","id":2},"members":{"rule":"repeated","type":"EtcdMember","id":3}}},"MemberUpdateRequest":{"fields":{"ID":{"type":"uint64","id":1},"peerURLs":{"rule":"repeated","type":"string","id":2}}},"AlarmType":{"values":{"NONE":0,"NO_SPACE":1,"CORRUPT":2}},"AlarmAction":{"values":{"GET":0,"ACTIVATE":1,"DEACTIVATE":2}},"AlarmRequest":{"oneofs":{"_memberID":{"oneof":["memberID"]},"_alarm":{"oneof":["alarm"]}},"fields":{"action":{"type":"AlarmAction","id":1},"memberID":{"type":"uint64","id":2,"options":{"proto3_optional":true}},"alarm":{"type":"AlarmType","id":3,"options":{"proto3_optional":true}}}},"Alarm":{"fields":{"memberID":{"type":"uint64","id":1},"alarm":{"type":"AlarmType","id":2}}},"AlarmResponse":{"fields":{"alarms":{"rule":"repeated","type":"Alarm","id":2}}},"MoveLeaderRequest":{"fields":{"targetID":{"type":"uint64","id":1}}},"MemberStatus":{"fields":{"header":{"type":"Header","id":1},"version":{"type":"string","id":2},"dbSize":{"type":"int64","id":3},"leader":{"type":"uint64","id":4},"raftIndex":{"type":"uint64","id":5},"errors":{"rule":"repeated","type":"string","id":8},"dbSizeInUse":{"type":"int64","id":9},"dbSizeQuota":{"type":"int64","id":12}}},"AuthenticateRequest":{"fields":{"name":{"type":"string","id":1},"password":{"type":"string","id":2}}},"AuthenticateResponse":{"fields":{"token":{"type":"string","id":2}}}}}}}'
