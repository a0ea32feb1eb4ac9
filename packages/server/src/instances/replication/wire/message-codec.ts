/**
 * Encodes messages between nodes as JSON: `[body, places, origins]`. The body is an array that
 * starts with the kind of the message.
 *
 * The decoder treats input as untrusted, and rejects a message with any invalid part.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'
import { OriginPool } from '../../record/origins.ts'
import { PartReader } from '../../record/part-reader.ts'
import { RecordCheck } from '../../record/record-check.ts'
import { readMessage } from './message-readers.ts'
import type { PeerMessage, BatchMessage, Beat, DirectMessage, PeerMemory } from './messages.ts'
import { NameWriter, readPlaces } from './name-lists.ts'
import {
  BACKLOG_PEER_VERSION,
  PEER_VERSION,
  LEADING_PEER_VERSION,
  MEMORY_PEER_VERSION,
} from './peer-version.ts'
import { ZONE_WRITERS } from '../../zones/codec.ts'
import { copyItemParts, shippedParts } from './shipped-codec.ts'
import { runsOf } from './sum-runs.ts'

/** The size of the origin pool: enough for the number of nodes times their recent incarnations. */
const ORIGINS_MAX = 4_096

/** Writes a message for a reader of `version`. */
export function encodeMessage(message: PeerMessage, version: number = PEER_VERSION): string {
  const names = new NameWriter(version)
  const body = bodyOf(message, names, version)
  return JSON.stringify([body, names.places, names.origins])
}

/** Reads the messages of one channel, which share objects for equal origins. */
export class MessageDecoder {
  readonly #pool = new OriginPool(ORIGINS_MAX)
  readonly #check = new RecordCheck()

  /** Returns undefined for an invalid message. Never throws. */
  decode(text: string): PeerMessage | undefined {
    const reader = new PartReader()
    const fields = reader.fields(tryJson(text), 3)
    const places = readPlaces(fields[1], reader)
    const origins = this.#pool.read(fields[2], reader)
    const message = readMessage(fields[0], { reader, places, origins, check: this.#check })
    return reader.isValid ? message : undefined
  }
}

function bodyOf(message: PeerMessage, names: NameWriter, version: number): unknown[] {
  const { kind } = message
  if (kind === 'relay')
    return [kind, message.from, message.to, bodyOf(message.message, names, version)]
  const write = WRITERS[kind] as (message: PeerMessage, names: NameWriter) => unknown[]
  const body = [kind, ...write(message, names)]
  const hasMemory = kind === 'digest-answer' && version >= MEMORY_PEER_VERSION
  if (hasMemory && message.memory) body.push(memoryParts(message.memory, version))
  if (kind === 'batch') body.push(...laterBatchParts(message, version))
  return body
}

type Writers = {
  readonly [K in DirectMessage['kind']]: (
    message: Extract<DirectMessage, { kind: K }>,
    names: NameWriter,
  ) => unknown[]
}

const WRITERS: Writers & typeof ZONE_WRITERS = {
  ...ZONE_WRITERS,
  batch({ seq, inc, wallMs, beats, direct, root, records }, names) {
    const shipped = records.map((record) => shippedParts(record, names))
    return [seq, inc, wallMs, beats.map(beatParts), direct, root, shipped]
  },
  ack: ({ seq, inc, missing }) => [seq, inc, missing],
  forward({ seq, hops, renewals }, names) {
    return [seq, hops, renewals.map(({ key, ageMs }) => [names.place(key), key.id, ageMs])]
  },
  'forward-ack': ({ seq }) => [seq],
  digest: ({ sync, sums, resting }) => [sync, runsOf(sums), resting ? 1 : 0],
  'digest-answer'({ sync, buckets, differing, booting, direct, beats }) {
    return [sync, buckets, differing, Number(booting), direct, beats.map(beatParts)]
  },
  buckets({ sync, page, buckets, wanted, held, withHideTimes }, names) {
    const sums = held.map(({ key, hash }) => [names.place(key), key.id, ...hash])
    return [sync, page, buckets, wanted, sums, Number(withHideTimes)]
  },
  'buckets-answer'({ sync, page, records, lacking, left }, names) {
    const shipped = records.map((record) => shippedParts(record, names))
    return [sync, page, shipped, lacking.map((key) => [names.place(key), key.id]), left]
  },
  copy: ({ inc, page, wantsSummaries, missing }) => [inc, page, Number(wantsSummaries), missing],
  'copy-page'({ inc, page, items }, names) {
    return [inc, page, items.map((item) => copyItemParts(item, names))]
  },
}

function laterBatchParts(batch: BatchMessage, version: number): unknown[] {
  const reportsBacklog = batch.hasBacklog === true && version >= BACKLOG_PEER_VERSION
  return reportsBacklog ? [batch.leadingMs ?? null, 1] : leadingParts(batch, version)
}

function memoryParts(memory: PeerMemory, version: number): unknown[] {
  const { forgottenMs, servedMs, hasMetAll, isComplete } = memory
  const flags = [Number(hasMetAll), Number(isComplete)]
  return [forgottenMs, servedMs, ...flags, ...leadingParts(memory, version)]
}

function leadingParts({ leadingMs }: Pick<PeerMemory, 'leadingMs'>, version: number): number[] {
  return leadingMs === undefined || version < LEADING_PEER_VERSION ? [] : [leadingMs]
}

function beatParts({ node, inc, counter, ageMs }: Beat): unknown[] {
  return [node, inc, counter, ageMs]
}
