import { testSeed } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  endedRecord,
  HOME,
  keyOfId,
  liveRecord,
  looseEntry,
  WALL_MS,
} from '../../../testing/instances/replication-harness.ts'
import { DiskCache } from '../../loading/disk-cache.ts'
import type { Content, InstanceRecord } from '../../record/record.ts'
import { BATCH_BYTES, BOOT_MAX_MS, BATCH_RECORDS_MAX } from '../constants.ts'
import { encodeMessage, MessageDecoder } from '../wire/message-codec.ts'
import type { CopyPageMessage, PeerMessage, ShippedRecord } from '../wire/messages.ts'
import { CopySource } from './copy-source.ts'
import { TableCopy } from './table-copy.ts'

const OTHER = { node: 'n3', inc: 1 }
const CLAIMED = liveRecord({ home: OTHER, by: HOME, verMs: WALL_MS + 60_000 })

const many = (length: number, record = liveRecord()) => Array.from({ length }, () => record)
const carried = <M extends PeerMessage>(message: M) =>
  new MessageDecoder().decode(encodeMessage(message)) as M

function withFacts(record: InstanceRecord, facts: Partial<Content>): InstanceRecord {
  return { ...record, content: record.content && { ...record.content, ...facts } }
}

/** The position of a record is its id. */
function setUp(ofPeer: readonly InstanceRecord[], onDisk?: readonly InstanceRecord[]) {
  const entries = ofPeer.map((record, at) =>
    Object.assign(looseEntry(`${at}`, record), { inDigest: true }),
  )
  const whole: string[] = []
  const table = {
    *entries() {
      yield* entries
    },
  }
  const source = new CopySource({
    core: { table },
    differed: (_, sent) => void whole.push(...Array.from(sent, ({ id }) => id)),
  })
  const cache = onDisk && new DiskCache()
  for (const [at, record] of onDisk?.entries() ?? []) cache?.add({ key: keyOfId(`${at}`), record })
  const copy = new TableCopy(7, cache)
  const ask = (request = copy.request, nowMs = 0) =>
    carried(source.answer('n1', carried(request), nowMs))
  const pages: CopyPageMessage[] = []
  const finish = () => {
    const copied: ShippedRecord[] = []
    for (let page = ask(); page.items.length > 0; page = ask()) {
      pages.push(page)
      copied.push(...(copy.take(page) ?? expect.unreachable()))
    }
    return copied.sort((left, right) => Number(left.key.id) - Number(right.key.id))
  }
  return { entries, source, copy, whole, pages, ask, finish }
}

/** Each edit changes one thing in which two copies of an instance can differ. */
const EDITS: ((record: InstanceRecord) => InstanceRecord)[] = [
  (record) => ({ ...record, life: CLAIMED.life }),
  (record) => ({ ...record, life: liveRecord({ home: OTHER }).life }),
  (record) => ({ ...record, life: liveRecord({ genMs: WALL_MS + 9, verMs: WALL_MS }).life }),
  (record) => ({ ...record, life: endedRecord('cancelled').life }),
  (record) => ({ ...record, life: endedRecord('evicted').life }),
  (record) => ({ ...record, content: liveRecord({ cverMs: WALL_MS + 1, version: '2' }).content }),
  (record) => withFacts(record, { lifetime: { at: 1, by: HOME } }),
  (record) => withFacts(record, { foreign: 'consul {}' }),
  (record) => withFacts(record, { registrant: 'native ann ::1' }),
  (record) => ({ ...record, override: { over: { at: 1, by: HOME }, value: 'down' } }),
]

test('gives exactly the records of the peer, whatever the disk has', () => {
  const record = fc
    .subarray(EDITS, { maxLength: 2 })
    .map((edits) => edits.reduce((edited, edit) => edit(edited), liveRecord()))
  const table = fc.array(record, { maxLength: 40, size: 'max' })
  const property = fc.property(table, table, (ofPeer, onDisk) => {
    expect(setUp(ofPeer, onDisk).finish()).toEqual(
      ofPeer.map((one, at) => ({ key: keyOfId(`${at}`), record: one })),
    )
  })
  fc.assert(property, { seed: testSeed() })
})

test('sends no content for an equal or claimed instance, and shares that of the disk', () => {
  const stored = liveRecord()
  const changed = liveRecord({ cverMs: WALL_MS + 1 })
  const it = setUp(
    [liveRecord(), CLAIMED, changed, endedRecord('evicted'), CLAIMED],
    many(4, stored),
  )
  const [equal, claimed] = it.finish()
  expect(it.whole.sort()).toEqual(['2', '3', '4'])
  expect(equal?.record).toBe(stored)
  expect(claimed?.record.content).toBe(stored.content)
})

test('has the hide times of the peer, and omits what has left its digest', () => {
  const it = setUp(many(2), many(2))
  Object.assign(it.entries[0] ?? {}, { inDigest: false })
  Object.assign(it.entries[1] ?? {}, { hideAtMs: 500, hidden: true })
  expect(it.finish()).toMatchObject([{ key: { id: '1' }, orphan: { hideInMs: 500, hidden: true } }])
})

test('limits a page by its records and its size, and sends an empty node no summaries', () => {
  const sizesOf = (it: ReturnType<typeof setUp>) => {
    it.finish()
    return it.pages.map(({ items }) => items.length)
  }
  const large = withFacts(liveRecord(), { foreign: 'x'.repeat(BATCH_BYTES / 2) })
  expect(sizesOf(setUp(many(BATCH_RECORDS_MAX + 1)))).toEqual([BATCH_RECORDS_MAX, 1])
  expect(sizesOf(setUp(many(5, large), []))).toEqual([5, 2, 2, 1])
})

test('a repeated page has the latest state, and late messages have no effect', () => {
  const it = setUp(many(2), many(1))
  const [first, late] = [it.copy.request, it.ask()]
  Object.assign(it.entries[0] ?? {}, { record: endedRecord('cancelled') })
  expect(it.copy.take({ ...late, inc: 6 })).toBeUndefined()
  expect(it.copy.take(it.ask())).toMatchObject([
    { record: { life: { cancelled: true }, content: null } },
  ])
  it.ask()
  expect(it.ask(first).items).toEqual([])
  expect(it.copy.take(late)).toBeUndefined()
  expect(it.finish()).toMatchObject([{ key: { id: '1' } }])
})

test('the next process starts over, and an abandoned copy ends', () => {
  const it = setUp(many(1), [])
  const first = it.copy.request
  it.copy.take(it.ask())
  it.ask(it.copy.request, 1)
  it.source.tick(BOOT_MAX_MS)
  expect(it.ask({ ...it.copy.request, inc: 8 }).items).toEqual([])
  expect(it.ask().items).toHaveLength(1)
  it.source.tick(BOOT_MAX_MS)
  expect(it.ask().items).toEqual([])
  for (const inc of [8, 9]) expect(it.ask({ ...first, inc }).items).toHaveLength(1)
})
