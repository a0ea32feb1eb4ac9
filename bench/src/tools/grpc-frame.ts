/**
 * Messages as bytes: a gRPC frame around a protobuf message. The field numbers of the measured calls
 * are those of etcd's v3 API.
 *
 * @module
 */

/** A compressed flag, then the length. */
const FRAME_HEADER_BYTES = 5
const VARINT = 0
const LENGTH_DELIMITED = 2

/** Values by field number. Text and bytes are length-delimited, numbers and flags are varints. */
export type Message = Readonly<Record<number, string | Uint8Array | number | boolean>>

export const METHODS = {
  range: '/etcdserverpb.KV/Range',
  put: '/etcdserverpb.KV/Put',
  leaseGrant: '/etcdserverpb.Lease/LeaseGrant',
  leaseKeepAlive: '/etcdserverpb.Lease/LeaseKeepAlive',
  watch: '/etcdserverpb.Watch/Watch',
  status: '/etcdserverpb.Maintenance/Status',
  lock: '/v3lockpb.Lock/Lock',
  unlock: '/v3lockpb.Lock/Unlock',
} as const

/** A serializable read of one key, or of all keys from `key` up to `rangeEnd`. */
export function serializableRange(key: string, rangeEnd?: string): Message {
  return { 1: key, ...(rangeEnd !== undefined && { 2: rangeEnd }), 7: true }
}

/** A linearizable read of one key. */
export function linearizableRange(key: string): Message {
  return { 1: key }
}

export function put(key: string, value: string | Uint8Array): Message {
  return { 1: key, 2: value }
}

/** Starts a watch of all later changes to the keys from `key` up to `rangeEnd`. */
export function watchFrom(key: string, rangeEnd: string): Message {
  return { 1: encode({ 1: key, 2: rangeEnd }) }
}

/** Grants a lease. etcd generates the id if there is none. */
export function leaseGrant(ttlSeconds: number, id?: number): Message {
  return { 1: ttlSeconds, ...(id !== undefined && { 2: id }) }
}

export function leaseKeepAlive(id: number): Message {
  return { 1: id }
}

/** Adds the frame to a message. */
export function grpcFrame(message: Message): Buffer {
  const body = encode(message)
  const header = Buffer.alloc(FRAME_HEADER_BYTES)
  header.writeUInt32BE(body.length, 1)
  return Buffer.concat([header, body])
}

/** Returns the messages of an answer without their frames. Throws if the last one is truncated. */
export function grpcMessages(bytes: Buffer): Buffer[] {
  const messages: Buffer[] = []
  for (let at = 0; at < bytes.length;) {
    const end = at + FRAME_HEADER_BYTES + bytes.readUInt32BE(at + 1)
    if (end > bytes.length) throw new Error('A gRPC frame is cut short.')
    messages.push(bytes.subarray(at + FRAME_HEADER_BYTES, end))
    at = end
  }
  return messages
}

/** Returns the revision from the header of an answer. */
export function revisionOf(answer: Buffer): number {
  const header = fieldsOf(answer).get(1)
  const revision = Buffer.isBuffer(header) ? fieldsOf(header).get(3) : undefined
  if (typeof revision !== 'number') throw new Error('An answer of etcd has no revision.')
  return revision
}

/** Returns whether the member that answered a status request is the leader. */
export function isLeader(answer: Buffer): boolean {
  const fields = fieldsOf(answer)
  const header = fields.get(1)
  const own = Buffer.isBuffer(header) ? fieldsOf(header).get(2) : undefined
  return own !== undefined && own === fields.get(4)
}

/** Encodes the fields in the order of their numbers. Numbers must be non-negative integers. */
export function encode(message: Message): Buffer {
  const parts = Object.entries(message).flatMap(([number, value]) => {
    const tag = Number(number) * 8
    if (typeof value === 'number') return [varint(tag + VARINT), varint(value)]
    if (typeof value === 'boolean') return [varint(tag + VARINT), varint(Number(value))]
    const bytes = Buffer.from(value)
    return [varint(tag + LENGTH_DELIMITED), varint(bytes.length), bytes]
  })
  return Buffer.concat(parts)
}

/** Returns the last value of each field. */
export function fieldsOf(bytes: Buffer): ReadonlyMap<number, number | Buffer> {
  return new Map(eachField(bytes))
}

/** Yields the fields in order. Supports only the two wire types that etcd uses. */
function* eachField(bytes: Buffer): Generator<readonly [number, number | Buffer]> {
  for (let at = 0; at < bytes.length;) {
    const tag = readVarint(bytes, at)
    const value = readVarint(bytes, tag.end)
    const number = Math.floor(tag.value / 8)
    at = value.end
    if (tag.value % 8 === VARINT) yield [number, value.value]
    else if (tag.value % 8 === LENGTH_DELIMITED) {
      at += value.value
      yield [number, bytes.subarray(value.end, at)]
    } else throw new Error(`Field ${number} has a wire type that is not known here.`)
  }
}

function varint(value: number): Buffer {
  const bytes: number[] = []
  let rest = value
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80)
  return Buffer.from([...bytes, rest])
}

/** Values above 2^53, such as ids of members, lose their last digits. Different ids almost certainly stay different. */
function readVarint(bytes: Buffer, start: number): { value: number; end: number } {
  let value = 0
  let factor = 1
  for (let at = start; ; at += 1) {
    const byte = bytes[at]
    if (byte === undefined) throw new Error('A protobuf number is cut short.')
    value += (byte % 0x80) * factor
    if (byte < 0x80) return { value, end: at + 1 }
    factor *= 0x80
  }
}
