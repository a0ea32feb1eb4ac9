/**
 * Reads queries, and assembles responses from encoded records. `dns-packet` decodes messages and
 * encodes records. It cannot compress names or stop at a size limit, so this file writes the rest
 * of the message.
 *
 * @module
 */

import { decode, type DecodedPacket } from 'dns-packet'
import { tryOr, type Random } from '@rollcall/runtime'
import { draw, SRV_TARGET_AT, type EncodedRecord, type Tiers } from './records.ts'

const RCODES = {
  noerror: 0,
  formerr: 1,
  servfail: 2,
  nxdomain: 3,
  notimp: 4,
  refused: 5,
  badvers: 16,
} as const
type Rcode = keyof typeof RCODES

/** Fits into one packet on every IPv6 path. */
export const UNFRAGMENTED_BYTES = 1_232
export const PLAIN_UDP_BYTES = 512

const HEADER_BYTES = 12
const OPT_BYTES = 11
const OPT = 41
/**
 * The most entries in a query: the question, and at most an SOA, the options and a signature. This
 * limits the work of decoding.
 */
const ENTRIES_MAX = 4
const LABEL_MAX_BYTES = 63
const POINTER = 0xc0_00
const POINTER_MAX = 0x3f_ff
const FLAGS = {
  response: 0x80_00,
  opcode: 0x78_00,
  authoritative: 0x04_00,
  truncated: 0x02_00,
  recursionDesired: 0x01_00,
  checkingDisabled: 0x00_10,
} as const
const ECHOED = FLAGS.opcode | FLAGS.recursionDesired | FLAGS.checkingDisabled
const DNSSEC_OK = 0x80_00

export interface Query {
  readonly message: Buffer
  /** The offset after the question, or after the header if the question is unreadable. */
  readonly questionEnd: number
  /** The labels of the question's name, in lowercase. */
  readonly labels: readonly string[]
  readonly type: number
  readonly klass: number
  readonly edns: { readonly maxBytes: number; readonly flags: number } | undefined
  /** Why the query cannot be answered. */
  readonly fault: Rcode | undefined
}

export interface Reply {
  readonly rcode: Rcode
  readonly answers?: Tiers
  /** The SOA of a negative answer, and the number of labels in the question before its name. */
  readonly authority?: { readonly record: EncodedRecord; readonly after: number }
  /** Asks the client to repeat the query over TCP. */
  readonly isTruncated?: boolean
}

/** A reply that needs a lookup. `later` is called only if the query may wait. */
export interface LaterReply {
  readonly later: () => Promise<Reply>
  /** The reply for a query that may not wait. */
  readonly now: Reply
}

/**
 * Parses a query. Returns undefined for a message that gets no response, such as another response,
 * so that two servers cannot form a loop.
 */
export function readQuery(message: Buffer): Query | undefined {
  if (message.length < HEADER_BYTES) return undefined
  const flags = message.readUInt16BE(2)
  if (flags & FLAGS.response) return undefined
  const packet = decoded(message)
  const name = packet?.questions?.length === 1 ? readName(message) : undefined
  const options = packet?.additionals?.filter((record) => record.type === 'OPT') ?? []
  const [option] = options
  let fault: Rcode | undefined
  if (flags & FLAGS.opcode) fault = 'notimp'
  else if (!name || options.length > 1) fault = 'formerr'
  else if (option && option.ednsVersion !== 0) fault = 'badvers'
  return {
    message,
    questionEnd: name ? name.end + 4 : HEADER_BYTES,
    labels: name?.labels ?? [],
    type: name ? message.readUInt16BE(name.end) : 0,
    klass: name ? message.readUInt16BE(name.end + 2) : 0,
    edns: option && { maxBytes: option.udpPayloadSize, flags: option.flags & DNSSEC_OK },
    fault,
  }
}

function decoded(message: Buffer): DecodedPacket | undefined {
  const entries = [4, 6, 8, 10].reduce((sum, at) => sum + message.readUInt16BE(at), 0)
  if (entries > ENTRIES_MAX) return undefined
  return tryOr(undefined, () => decode(message))
}

/**
 * Reads the labels of the question. `dns-packet` joins the labels, so a dot inside a label would
 * look like a dot between labels.
 */
function readName(message: Buffer): { labels: string[]; end: number } | undefined {
  const labels: string[] = []
  let at = HEADER_BYTES
  for (let length = message.readUInt8(at); length > 0; length = message.readUInt8(at)) {
    if (length > LABEL_MAX_BYTES) return undefined
    labels.push(message.toString('utf8', at + 1, at + 1 + length).toLowerCase())
    at += 1 + length
  }
  return { labels, end: at + 1 }
}

/** Writes one response at a time into its buffer, and returns copies. */
export class ResponseWriter {
  readonly #random: Random
  readonly #buffer = Buffer.allocUnsafe(0xff_ff)
  #at = 0
  #end = 0

  constructor(random: Random) {
    this.#random = random
  }

  /**
   * Writes a response with as many answer records as fit into `maxBytes`, since HAProxy rejects a
   * truncated response without any records.
   */
  write(query: Query, reply: Reply, maxBytes: number): Buffer {
    const { message, questionEnd, edns } = query
    const { answers = [], authority } = reply
    const buffer = this.#buffer
    this.#at = message.copy(buffer, 0, 0, questionEnd)
    this.#end = maxBytes - (edns ? OPT_BYTES : 0)
    const glue = new Map<Buffer, number>()
    const count = this.#addAnswers(answers, glue)
    const hasSoa =
      authority && this.#add(offsetOf(message, authority.after), authority.record.bytes)
    let additional = 0
    for (const [bytes, nameAt] of glue) if (this.#add(nameAt, bytes)) additional += 1
    const rcode = RCODES[reply.rcode]
    if (edns) this.#addOpt(rcode, edns.flags)
    const total = answers.reduce((sum, tier) => sum + tier.length, 0)
    const isTruncated = reply.isTruncated === true || count < total || hasSoa === false
    const isAuthoritative =
      rcode === RCODES.nxdomain || (rcode === RCODES.noerror && !reply.isTruncated)
    const flags =
      FLAGS.response |
      (message.readUInt16BE(2) & ECHOED) |
      (isAuthoritative ? FLAGS.authoritative : 0) |
      (isTruncated ? FLAGS.truncated : 0)
    buffer.writeUInt16BE(flags | (rcode & 0xf), 2)
    buffer.writeUInt16BE(questionEnd > HEADER_BYTES ? 1 : 0, 4)
    buffer.writeUInt16BE(count, 6)
    buffer.writeUInt16BE(hasSoa ? 1 : 0, 8)
    buffer.writeUInt16BE(additional + (edns ? 1 : 0), 10)
    return Buffer.from(buffer.subarray(0, this.#at))
  }

  /**
   * Adds answer records in random order. Each tier is shuffled in place, and only as far as its
   * records fit.
   */
  #addAnswers(tiers: Tiers, glue: Map<Buffer, number>): number {
    let count = 0
    for (const tier of tiers) {
      for (let next = 0; next < tier.length; next += 1) {
        const record = draw(tier, next, this.#random)
        const targetAt = this.#at + 2 + SRV_TARGET_AT
        if (!this.#add(HEADER_BYTES, record.bytes)) return count
        if (record.glue && targetAt <= POINTER_MAX) glue.set(record.glue, targetAt)
        count += 1
      }
    }
    return count
  }

  /** Adds a record whose name is already in the message. Returns false if it does not fit. */
  #add(nameAt: number, bytes: Buffer): boolean {
    if (this.#at + 2 + bytes.length > this.#end) return false
    this.#buffer.writeUInt16BE(POINTER | nameAt, this.#at)
    this.#buffer.set(bytes, this.#at + 2)
    this.#at += 2 + bytes.length
    return true
  }

  #addOpt(rcode: number, flags: number): void {
    const at = this.#at
    this.#buffer.fill(0, at, at + OPT_BYTES)
    this.#buffer.writeUInt16BE(OPT, at + 1)
    this.#buffer.writeUInt16BE(UNFRAGMENTED_BYTES, at + 3)
    this.#buffer.writeUInt8(rcode >> 4, at + 5)
    this.#buffer.writeUInt16BE(flags, at + 7)
    this.#at += OPT_BYTES
  }
}

/** Returns the offset in the message after the given number of the question's labels. */
function offsetOf(message: Buffer, labels: number): number {
  let at = HEADER_BYTES
  for (let left = labels; left > 0; left -= 1) at += 1 + message.readUInt8(at)
  return at
}
