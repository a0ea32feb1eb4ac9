/**
 * The messages of etcd's v3 API that Rollcall uses. Their encoding and their types both follow from
 * one table. Fields that it lacks are skipped when they arrive.
 *
 * @module
 */

/** A 64-bit number in a request. In responses, all 64-bit numbers are strings. */
export type Int64 = number | string

export const RESULT = { equal: 0, greater: 1, less: 2 } as const
export const TARGET = { version: 0, create: 1, mod: 2, value: 3, lease: 4 } as const
export const EVENT = { put: 0, delete: 1 } as const
export const ALARM_TYPE = { none: 0, noSpace: 1, corrupt: 2 } as const
export const ALARM_ACTION = { get: 0, activate: 1, deactivate: 2 } as const

export const ENUMS = {
  Result: RESULT,
  Target: TARGET,
  Event: EVENT,
  AlarmType: ALARM_TYPE,
  AlarmAction: ALARM_ACTION,
}

/** A message has exactly one of its fields with the rule `choice`. */
type Rule = 'optional' | 'choice' | 'list' | 'optional list'
export type Fields = Readonly<Record<string, readonly [id: number, type: string, rule?: Rule]>>

export const MESSAGES = {
  Empty: {},
  Header: {
    /** The member that answers. */
    member_id: [2, 'uint64'],
    revision: [3, 'int64'],
    /** Each leader has a new term. */
    raft_term: [4, 'uint64'],
  },
  EtcdKeyValue: {
    key: [1, 'bytes'],
    create_revision: [2, 'int64'],
    mod_revision: [3, 'int64'],
    value: [5, 'bytes'],
    lease: [6, 'int64'],
  },
  /** One key, or all keys from `key` up to `range_end`. */
  KeySpan: { key: [1, 'bytes'], range_end: [2, 'bytes', 'optional'] },
  RangeRequest: {
    key: [1, 'bytes'],
    range_end: [2, 'bytes', 'optional'],
    limit: [3, 'int64', 'optional'],
    revision: [4, 'int64', 'optional'],
    serializable: [7, 'bool', 'optional'],
    keys_only: [8, 'bool', 'optional'],
    count_only: [9, 'bool', 'optional'],
    min_mod_revision: [10, 'int64', 'optional'],
  },
  RangeResponse: {
    header: [1, 'Header'],
    kvs: [2, 'EtcdKeyValue', 'list'],
    more: [3, 'bool'],
    count: [4, 'int64'],
  },
  PutRequest: { key: [1, 'bytes'], value: [2, 'bytes'], lease: [3, 'int64', 'optional'] },
  DeleteResponse: { deleted: [2, 'int64'] },
  RequestOp: {
    request_range: [1, 'RangeRequest', 'choice'],
    request_put: [2, 'PutRequest', 'choice'],
    request_delete_range: [3, 'KeySpan', 'choice'],
    request_txn: [4, 'TxnRequest', 'choice'],
  },
  ResponseOp: {
    response_range: [1, 'RangeResponse', 'choice'],
    response_put: [2, 'Empty', 'choice'],
    response_delete_range: [3, 'DeleteResponse', 'choice'],
    response_txn: [4, 'TxnResponse', 'choice'],
  },
  CompareRequest: {
    result: [1, 'Result'],
    target: [2, 'Target'],
    key: [3, 'bytes'],
    create_revision: [5, 'int64', 'choice'],
    mod_revision: [6, 'int64', 'choice'],
    value: [7, 'bytes', 'choice'],
    lease: [8, 'int64', 'choice'],
    range_end: [64, 'bytes', 'optional'],
  },
  TxnRequest: {
    compare: [1, 'CompareRequest', 'list'],
    success: [2, 'RequestOp', 'list'],
    failure: [3, 'RequestOp', 'optional list'],
  },
  TxnResponse: {
    header: [1, 'Header'],
    succeeded: [2, 'bool'],
    responses: [3, 'ResponseOp', 'list'],
  },
  CompactRequest: {
    revision: [1, 'int64'],
    /** Return when the revisions are deleted from the database. */
    physical: [2, 'bool'],
  },
  WatchEvent: { type: [1, 'Event'], kv: [2, 'EtcdKeyValue'] },
  WatchRequest: { create_request: [1, 'WatchStart'] },
  WatchStart: {
    key: [1, 'bytes'],
    range_end: [2, 'bytes', 'optional'],
    start_revision: [3, 'int64'],
  },
  WatchResponse: {
    header: [1, 'Header'],
    created: [3, 'bool'],
    canceled: [4, 'bool'],
    compact_revision: [5, 'int64'],
    cancel_reason: [6, 'string'],
    events: [11, 'WatchEvent', 'list'],
  },
  GrantRequest: { TTL: [1, 'int64'], ID: [2, 'int64'] },
  LeaseTtl: {
    ID: [2, 'int64'],
    /** In seconds. 0 or less if the lease does not exist. */
    TTL: [3, 'int64'],
  },
  LeaseId: { ID: [1, 'int64'] },
  RevokeResponse: { header: [1, 'Header'] },
  LeaseRenewed: {
    /** It is older than the renewal. */
    header: [1, 'Header'],
    ID: [2, 'int64'],
    TTL: [3, 'int64'],
  },
  TimeToLiveRequest: { ID: [1, 'int64'], keys: [2, 'bool'] },
  LeaseState: {
    ID: [2, 'int64'],
    TTL: [3, 'int64'],
    grantedTTL: [4, 'int64'],
    keys: [5, 'bytes', 'list'],
  },
  EtcdMember: {
    ID: [1, 'uint64'],
    /** Empty if the member has never been started. */
    name: [2, 'string'],
    /** At which the other members reach it. */
    peerURLs: [3, 'string', 'list'],
    clientURLs: [4, 'string', 'list'],
    isLearner: [5, 'bool'],
  },
  MemberId: { ID: [1, 'uint64'] },
  MemberList: { members: [2, 'EtcdMember', 'list'] },
  MemberAddRequest: { peerURLs: [1, 'string', 'list'], isLearner: [2, 'bool'] },
  MemberAddResponse: { member: [2, 'EtcdMember'], members: [3, 'EtcdMember', 'list'] },
  MemberUpdateRequest: { ID: [1, 'uint64'], peerURLs: [2, 'string', 'list'] },
  AlarmRequest: {
    action: [1, 'AlarmAction'],
    memberID: [2, 'uint64', 'optional'],
    alarm: [3, 'AlarmType', 'optional'],
  },
  Alarm: { memberID: [1, 'uint64'], alarm: [2, 'AlarmType'] },
  AlarmResponse: { alarms: [2, 'Alarm', 'list'] },
  MoveLeaderRequest: { targetID: [1, 'uint64'] },
  MemberStatus: {
    header: [1, 'Header'],
    version: [2, 'string'],
    dbSize: [3, 'int64'],
    /** The id of the leader, or "0" if the member knows none. */
    leader: [4, 'uint64'],
    raftIndex: [5, 'uint64'],
    errors: [8, 'string', 'list'],
    dbSizeInUse: [9, 'int64'],
    /** In bytes. "0" before 3.6, and negative without a quota. */
    dbSizeQuota: [12, 'int64'],
  },
  AuthenticateRequest: { name: [1, 'string'], password: [2, 'string'] },
  AuthenticateResponse: { token: [2, 'string'] },
} as const satisfies Record<string, Fields>

type Messages = typeof MESSAGES
export type MessageName = keyof Messages

type Enums = typeof ENUMS
type Common = { bool: boolean; string: string } & { [E in keyof Enums]: Enums[E][keyof Enums[E]] }

/** The value of each type of the table, in the field `Key` of a request and in a response. */
interface ValueByType<Key> {
  sent: Common & { [Name in MessageName]: Sent<Name> } & {
    int64: Key extends 'ID' | 'lease' ? Int64 : number
    uint64: Int64
    bytes: Key extends 'value' ? Uint8Array : Buffer
  }
  received: Common & { [Name in Exclude<MessageName, 'Header'>]: Received<Name> } & {
    int64: string
    uint64: string
    bytes: Buffer
    Header: Received<'Header'> | null
  }
}

type Way = 'sent' | 'received'
type At<Table, Key> = Table[Key & keyof Table]

/** The value of each field of a message, as if all were present. */
type Values<Message extends Fields, As extends Way> = {
  readonly [Key in keyof Message]: Message[Key][2] extends 'list' | 'optional list'
    ? readonly At<ValueByType<Key>[As], Message[Key][1]>[]
    : At<ValueByType<Key>[As], Message[Key][1]>
}

/** The fields of a message that have one of the rules. */
type Having<Message extends Fields, Wanted extends Rule> = {
  [Key in keyof Message]: Message[Key][2] extends Wanted ? Key : never
}[keyof Message]

/** A message without its choice. */
type Fixed<Message extends Fields, As extends Way> = Omit<
  Values<Message, As>,
  Having<Message, Exclude<Rule, 'list'>>
> &
  Partial<Pick<Values<Message, As>, Having<Message, 'optional' | 'optional list'>>>

type Choices<Message extends Fields, As extends Way> = Pick<
  Values<Message, As>,
  Having<Message, 'choice'>
>
type OneOf<All> = keyof All extends never
  ? unknown
  : { [Key in keyof All]: Pick<All, Key> }[keyof All]

export type Sent<Name extends MessageName> = Fixed<Messages[Name], 'sent'> &
  OneOf<Choices<Messages[Name], 'sent'>>
export type Received<Name extends MessageName> = Fixed<Messages[Name], 'received'> &
  Partial<Choices<Messages[Name], 'received'>>

export type LeaseId = Sent<'LeaseId'>
export type KeySpan = Sent<'KeySpan'>
export type RangeRequest = Sent<'RangeRequest'>
export type RequestOp = Sent<'RequestOp'>
export type CompareRequest = Sent<'CompareRequest'>
export type TxnRequest = Sent<'TxnRequest'>
export type WatchRequest = Sent<'WatchRequest'>

export type EtcdKeyValue = Received<'EtcdKeyValue'>
export type RangeResponse = Received<'RangeResponse'>
export type ResponseOp = Received<'ResponseOp'>
export type TxnResponse = Received<'TxnResponse'>
export type WatchResponse = Received<'WatchResponse'>
export type LeaseTtl = Received<'LeaseTtl'>
export type LeaseRenewed = Received<'LeaseRenewed'>
export type EtcdMember = Received<'EtcdMember'>
export type Alarm = Received<'Alarm'>
export type MemberStatus = Received<'MemberStatus'>
