/**
 * The lines of a warm-start file: a header, one compact array per instance, and an end line with
 * a checksum.
 *
 * @module
 */

import { isName } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { withPrincipals, type InstanceRecord, type StoredInstance } from '../record/record.ts'
import { NO_MEMORY, type KeptMemory } from '../loading/memory.ts'
import type { InstanceKey } from '../record/instance-key.ts'
import { OriginPool, type OriginWriter } from '../record/origins.ts'
import { PartReader } from '../record/part-reader.ts'
import { LAST_WALL_MS, RecordCheck } from '../record/record-check.ts'
import {
  contentParts,
  lifeParts,
  liveParts,
  overrideParts,
  readRecord,
  wholeContentParts,
} from '../record/record-codec.ts'
import type { Origin } from '../record/stamp.ts'

const FORMAT = 'rollcall-instances'
const VERSION = 1

/**
 * The maximum length of a line, including the newline. It is far more than an instance within the
 * limits needs.
 */
export const LINE_MAX_BYTES = 1_048_576

export interface FileHeader {
  /** The id of the node that wrote the file. */
  readonly node: string
  /** Epoch milliseconds. */
  readonly writtenAt: number
  /** The last stamp number of the node. */
  readonly clock: number
  /** The node's `KeptMemory`. Earlier releases do not write it, and ignore it when they read. */
  readonly memory?: KeptMemory
}

export function encodeHeader({ node, writtenAt, clock, memory }: FileHeader): string {
  return JSON.stringify({ format: FORMAT, version: VERSION, node, writtenAt, clock, memory })
}

/** Encodes the journal line that holds the node's `KeptMemory`. */
export function encodeMemory({ forgottenMs, peerCount }: KeptMemory): string {
  return JSON.stringify({ memory: { forgottenMs, peerCount } })
}

/** Returns the memory in a parsed header or line; undefined without a valid one. */
export function memoryIn(line: unknown): KeptMemory | undefined {
  const { memory } = (line ?? {}) as { memory?: Record<string, unknown> | null }
  const reader = new PartReader()
  const forgottenMs = reader.count(memory?.['forgottenMs'], LAST_WALL_MS)
  const peerCount = reader.count(memory?.['peerCount'])
  return reader.isValid ? { forgottenMs, peerCount } : undefined
}

/** Returns undefined when the line is not a header of this version. */
export function decodeHeader(line: string): FileHeader | undefined {
  const header = tryJson(line)
  if (typeof header !== 'object' || header === null) return undefined
  const { format, version, node, writtenAt, clock } = header as Record<string, unknown>
  if (format !== FORMAT || version !== VERSION || typeof node !== 'string') return undefined
  const reader = new PartReader()
  const times = { writtenAt: reader.count(writtenAt), clock: reader.count(clock) }
  const memory = memoryIn(header)
  return reader.isValid ? { node, ...times, ...(memory && { memory }) } : undefined
}

/** The placeholder header that a journal names if it begins before the first snapshot. */
export const NO_SNAPSHOT: FileHeader = { node: '', writtenAt: 0, clock: 0, memory: NO_MEMORY }

/** Writes the line that begins a journal. It names the snapshot to which the journal belongs. */
export function encodeJournalHeader({ node, writtenAt, clock }: FileHeader): string {
  return JSON.stringify({ journal: VERSION, snapshot: { node, writtenAt, clock } })
}

/** Writes the end line. It has exactly one form, so readers compare it instead of parsing it. */
export function encodeEnd(count: number, sha256: string): string {
  return JSON.stringify({ end: true, count, sha256 })
}

/** Writes a live instance or a policy, without the facts that the first release would reject. */
export function encodeInstance(stored: StoredInstance): string {
  return encode(stored, { life: liveParts, content: contentParts })
}

/**
 * Encodes a record with all its facts, live or not. A hidden instance is encoded as evicted with an
 * end time of 0, so that earlier releases do not show it either.
 */
export function encodeChange({ key, record, hidden = false }: StoredInstance): string {
  const life = record.life && hidden ? { ...record.life, evicted: true } : record.life
  const content = life?.cancelled === true ? null : record.content
  const stored = { key, record: { life, content, override: record.override } }
  return encode(stored, { life: lifeParts, content: wholeContentParts })
}

interface PartWriters {
  readonly life: typeof liveParts
  readonly content: typeof contentParts
}

function encode({ key, record }: StoredInstance, parts: PartWriters): string {
  const { life, content, override } = record
  const origins = new LineOrigins()
  const registrant = parts.content === contentParts ? content?.registrant : undefined
  return JSON.stringify([
    key.env,
    key.service,
    key.zone,
    key.id,
    life && parts.life(life, origins),
    content && parts.content(content, origins),
    override && overrideParts(override, origins),
    origins.withPrincipals(record, registrant),
  ])
}

/**
 * Earlier releases reject a file with an additional field, but accept origins that no stamp uses.
 * So a principal is stored as two origins: one of these labels with incarnation 0, followed by the
 * principal's name with incarnation 1.
 */
const CANCELLED_BY = 'principal:cancel'
const OVERRIDDEN_BY = 'principal:override'

/**
 * The registrant is stored last, as three origins: this label and the protocol with incarnation 0,
 * the principal with incarnation 1, and the address with incarnation 2.
 */
const REGISTERED_WITH = 'registrant:'

function registrantIn(origins: readonly Origin[]): string {
  const at = origins.findLastIndex(({ node, inc }) => inc === 0 && node.startsWith(REGISTERED_WITH))
  const protocol = origins[at]?.node.slice(REGISTERED_WITH.length)
  const part = (wanted: number): string | undefined =>
    origins.find(({ inc }, index) => index > at && inc === wanted)?.node
  return protocol === undefined ? '' : [protocol, part(1), part(2)].join(' ')
}

function principalAfter(label: string, origins: readonly Origin[]): string | undefined {
  const at = origins.findIndex(({ node, inc }) => inc === 0 && node === label)
  return at < 0 ? undefined : origins[at + 1]?.node
}

/** A line has one or two origins, for which a search is faster than a map. */
class LineOrigins implements OriginWriter {
  readonly pairs: (readonly [node: string, inc: number])[] = []

  origin({ node, inc }: Origin): number {
    const at = this.pairs.findIndex((known) => known[1] === inc && known[0] === node)
    return at === -1 ? this.pairs.push([node, inc]) - 1 : at
  }

  /**
   * Returns the list of origins, with the principals and the registrant appended. Call it after the
   * last stamp was encoded.
   */
  withPrincipals({ life, override }: InstanceRecord, registrant = ''): unknown[] {
    if (life?.principal) this.pairs.push([CANCELLED_BY, 0], [life.principal, 1])
    if (override?.principal) this.pairs.push([OVERRIDDEN_BY, 0], [override.principal, 1])
    if (registrant === '') return this.pairs
    for (const [inc, part] of (REGISTERED_WITH + registrant).split(' ', 3).entries()) {
      if (isName(part)) this.pairs.push([part, inc])
    }
    return this.pairs
  }
}

/** Reads the lines of one file. Lines share objects for equal origins, and strings for equal names. */
export class InstanceDecoder {
  readonly #origins = new OriginPool()
  readonly #check = new RecordCheck()
  #place: Omit<InstanceKey, 'id'> = { env: '', service: '', zone: '' }

  /** Returns undefined when the line is not a valid instance. */
  decode(line: string): StoredInstance | undefined {
    const stored = this.#read(line)
    return stored && this.#check.isStorable(stored) ? stored : undefined
  }

  /** Like `decode`, for a line of `encodeChange`. */
  decodeChange(line: string): StoredInstance | undefined {
    const stored = this.#read(line)
    if (!stored || !this.#check.isValid(stored)) return undefined
    const { key, record } = stored
    if (record.life?.evicted !== true || record.life.tombAtMs > 0) return stored
    return { key, record: { ...record, life: { ...record.life, evicted: false } }, hidden: true }
  }

  /** The greatest incarnation of a node in the lines so far, or 0. */
  lastIncarnationOf(node: string): number {
    return this.#origins.lastIncarnationOf(node)
  }

  #read(line: string): StoredInstance | undefined {
    const reader = new PartReader()
    const parts = reader.fields(tryJson(line), 8)
    const origins = this.#origins.read(parts[7], reader)
    const source = { reader, origins, registrant: registrantIn(origins) }
    const record = withPrincipals(readRecord([parts[4], parts[5], parts[6]], source), [
      principalAfter(CANCELLED_BY, origins),
      principalAfter(OVERRIDDEN_BY, origins),
    ])
    if (!reader.isValid) return undefined
    const { env, service, zone } = this.#placeOf(parts as readonly string[])
    return { key: { env, service, zone, id: parts[3] as string }, record }
  }

  /** Reuses the names of the previous line, since the file is ordered by service. */
  #placeOf([env = '', service = '', zone = '']: readonly string[]): Omit<InstanceKey, 'id'> {
    const { env: lastEnv, service: lastService, zone: lastZone } = this.#place
    if (env !== lastEnv || service !== lastService || zone !== lastZone) {
      this.#place = { env, service, zone }
    }
    return this.#place
  }
}
