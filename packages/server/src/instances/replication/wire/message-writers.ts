/**
 * Writes messages, with one function for each kind: the values of its fields in order.
 *
 * @module
 */

import { ZONE_WRITERS } from '../../zones/codec.ts'
import type { Beat, DirectMessage, PeerMemory, PeerMessage } from './messages.ts'
import type { NameWriter } from './name-lists.ts'
import { LEADING_PEER_VERSION, MEMORY_PEER_VERSION } from './peer-version.ts'
import { shippedParts } from './shipped-codec.ts'
import { runsOf } from './sum-runs.ts'

export function bodyOf(message: PeerMessage, names: NameWriter, version: number): unknown[] {
  const { kind } = message
  if (kind === 'relay')
    return [kind, message.from, message.to, bodyOf(message.message, names, version)]
  const write = WRITERS[kind] as (message: PeerMessage, names: NameWriter) => unknown[]
  const body = [kind, ...write(message, names)]
  const hasMemory = kind === 'digest-answer' && version >= MEMORY_PEER_VERSION
  if (hasMemory && message.memory) body.push(memoryParts(message.memory, version))
  if (kind === 'batch') body.push(...leadingParts(message, version))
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
