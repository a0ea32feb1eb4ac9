/**
 * Writes and reads the messages of zones: for each kind, the values of its fields in order.
 *
 * @module
 */

import type { PartReader } from '../record/part-reader.ts'
import { LAST_WALL_MS } from '../record/record-check.ts'
import { isLive } from '../record/record.ts'
import type { NameWriter } from '../replication/wire/name-lists.ts'
import { readShipped, shippedParts, type MessageParts } from '../replication/wire/shipped-codec.ts'
import { readRuns, runsOf } from '../replication/wire/sum-runs.ts'
import { SELECTED_MAX, ZONES_MAX, COPIES_MAX } from './constants.ts'
import type { KeyedCopy, OfStream, ServiceName, ZoneMessage, ZoneNote } from './messages.ts'
import { ZONE_BUCKETS } from './sums.ts'

type Of<Kind> = Extract<ZoneMessage, { kind: Kind }>
type Writers = {
  readonly [K in ZoneMessage['kind']]: (message: Of<K>, names: NameWriter) => unknown[]
}
type Readers = {
  readonly [K in ZoneMessage['kind']]: (part: readonly unknown[], message: MessageParts) => Of<K>
}

export const ZONE_WRITERS: Writers = {
  'zone-follow': ({ zone, stream, selection, sums, asOfMs }) => [
    zone,
    stream,
    selection,
    runsOf(sums),
    asOfMs,
  ],
  'zone-page'({ zone, stream, after, page, asOfMs, sweep = null, ...rest }, writer) {
    const flags = [rest.isSynced, rest.isLast, rest.isIsolated].map(Number)
    const copies = rest.copies.map((copy) => [
      shippedParts(copy, writer),
      Number(copy.isListed),
      copy.heldSinceMs,
    ])
    const names = rest.names.map(({ env, service, isListed }) => [env, service, Number(isListed)])
    return [zone, stream, after, page, asOfMs, ...flags, copies, names, sweep]
  },
  'zone-next': ({ zone, stream, after }) => [zone, stream, after],
  'zone-end': ({ zone, stream }) => [zone, stream],
  'zone-notes': ({ notes }) => [
    notes.map(({ zone, epoch, isRelay, ageMs = null }) => [zone, epoch, Number(isRelay), ageMs]),
  ],
  'zone-write': (message, writer) => [
    shippedParts(message, writer),
    ...(writer.takesPrincipals && message.principal !== undefined ? [message.principal] : []),
  ],
}

export const ZONE_READERS: Readers = {
  'zone-follow'(part, { reader }) {
    const fields = reader.fields(part, 6)
    const selection = reader.list(fields[3], SELECTED_MAX, (item) => readText(item, reader))
    const sums = readRuns(fields[4], reader)
    if (sums.length !== 2 * ZONE_BUCKETS) reader.refuse()
    const asOfMs = reader.number(fields[5])
    return { kind: 'zone-follow', ...readStream(fields, reader), selection, sums, asOfMs }
  },
  'zone-page'(part, message) {
    const { reader } = message
    const fields = reader.fields(part, 12)
    const readBucket = (item: unknown): number => reader.count(item, ZONE_BUCKETS - 1)
    return {
      kind: 'zone-page',
      ...readStream(fields, reader),
      after: reader.count(fields[3]),
      page: reader.count(fields[4]),
      asOfMs: reader.number(fields[5]),
      isSynced: reader.flag(fields[6]),
      isLast: reader.flag(fields[7]),
      isIsolated: reader.flag(fields[8]),
      copies: reader.list(fields[9], COPIES_MAX, (item) => readCopy(item, message)),
      names: reader.list(fields[10], COPIES_MAX, (item) => readName(item, reader)),
      sweep: fields[11] === null ? undefined : reader.list(fields[11], ZONE_BUCKETS, readBucket),
    }
  },
  'zone-next'(part, { reader }) {
    const fields = reader.fields(part, 4)
    return { kind: 'zone-next', ...readStream(fields, reader), after: reader.count(fields[3]) }
  },
  'zone-end': (part, { reader }) => ({
    kind: 'zone-end',
    ...readStream(reader.fields(part, 3), reader),
  }),
  'zone-notes': (part, { reader }) => ({
    kind: 'zone-notes',
    notes: reader.list(reader.fields(part, 2)[1], ZONES_MAX, (item) => readNote(item, reader)),
  }),
  'zone-write'(part, message) {
    const { reader } = message
    const [, shipped, principal] = reader.fields(part, 2, 3)
    const { key, record } = readShipped(shipped, message)
    return {
      kind: 'zone-write',
      key,
      record,
      ...(principal !== undefined && { principal: reader.name(principal) }),
    }
  },
}

function readStream(fields: readonly unknown[], reader: PartReader): OfStream {
  return { zone: reader.name(fields[1]), stream: reader.count(fields[2]) }
}

function readText(part: unknown, reader: PartReader): string {
  if (typeof part === 'string') return part
  reader.refuse()
  return ''
}

function readCopy(part: unknown, message: MessageParts): KeyedCopy {
  const { reader } = message
  const fields = reader.fields(part, 3)
  const { key, record } = readShipped(fields[0], message)
  const isListed = reader.flag(fields[1])
  if (isListed && !isLive(record)) reader.refuse()
  return { key, record, isListed, heldSinceMs: reader.count(fields[2], LAST_WALL_MS) }
}

function readName(part: unknown, reader: PartReader): ServiceName {
  const [env, service, isListed] = reader.fields(part, 3)
  return { env: reader.name(env), service: reader.name(service), isListed: reader.flag(isListed) }
}

function readNote(part: unknown, reader: PartReader): ZoneNote {
  const [zone, epoch, isRelay, ageMs] = reader.fields(part, 4)
  return {
    zone: reader.name(zone),
    epoch: reader.count(epoch),
    isRelay: reader.flag(isRelay),
    ageMs: ageMs === null ? undefined : reader.duration(ageMs),
  }
}
