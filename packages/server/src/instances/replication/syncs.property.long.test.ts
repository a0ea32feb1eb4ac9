import fc from 'fast-check'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import {
  endedRecord,
  keyOfId,
  liveRecord,
  neighboursOf,
  WALL_MS,
} from '../../testing/instances/replication-harness.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import type { InstanceRecord } from '../record/record.ts'
import { SYNC_RETRY_MS } from './constants.ts'
import { isZoneMessage } from '../zones/messages.ts'
import { encodeMessage, MessageDecoder } from './wire/message-codec.ts'
import type { DirectMessage } from './wire/messages.ts'
import { receive } from './receive.ts'
import { PEER_VERSION } from './wire/peer-version.ts'
import { Syncs, type EndedSync } from './syncs.ts'

/** One of two connected nodes. */
interface Side {
  readonly name: string
  readonly syncs: Syncs
  readonly told: Set<Entry>
  readonly ended: EndedSync[]
  readonly harness: ReturnType<typeof setUpPlane>
}

/** Two connected planes; `loses` decides whether a message is lost. */
function setUp(loses: (nth: number) => boolean = () => false) {
  const wire: { readonly from: string; readonly text: string }[] = []
  let sent = 0
  const side = (name: string): Side => {
    const harness = setUpPlane({ node: name })
    const { core } = harness.plane
    neighboursOf(harness.plane)
    const told = new Set<Entry>()
    const ended: EndedSync[] = []
    const route = { isNewChange: false, isBooting: false, handOver() {} }
    const syncs = new Syncs({
      core,
      send(_node, message) {
        sent += 1
        if (!loses(sent)) wire.push({ from: name, text: encodeMessage(message) })
      },
      receive: (record) => receive(core, record, route),
      differed: () => {},
      queueFor: (_node, entry) => void told.add(entry),
      isBooting: () => false,
      memory: () => ({ forgottenMs: 0, servedMs: 0, hasMetAll: true, isComplete: true }),
      direct: () => ['n9'],
      versionTo: () => PEER_VERSION,
      resendMs: () => 0,
      progressed() {},
      ended: (sync) => void ended.push(sync),
    })
    return { name, syncs, told, ended, harness }
  }
  const one = side('n1')
  const other = side('n2')
  const decoder = new MessageDecoder()
  const handle = (to: Side, from: string, message: DirectMessage) => {
    to.harness.plane.core.time.nowMs()
    if (message.kind === 'digest') to.syncs.answerDigest(from, message, [])
    else if (message.kind === 'digest-answer') to.syncs.digestAnswered(from, message)
    else if (message.kind === 'buckets') to.syncs.answerBuckets(from, message)
    else if (message.kind === 'buckets-answer') to.syncs.bucketsAnswered(from, message)
  }
  const deliver = () => {
    for (let next = wire.shift(); next; next = wire.shift()) {
      const message = decoder.decode(next.text)
      if (!message || message.kind === 'relay' || isZoneMessage(message))
        throw new Error('the message cannot be read')
      handle(next.from === 'n1' ? other : one, next.from, message)
    }
  }
  return {
    one,
    other,
    /** Runs a sync from `n1`, including the changes that both queue, until it ends. */
    sync(whole: boolean, withHideTimes = false) {
      one.syncs.start('n2', whole, withHideTimes)
      for (let round = 0; one.syncs.running > 0 && round < 40; round += 1) {
        deliver()
        for (const { harness } of [one, other]) harness.clock.advanceNow(SYNC_RETRY_MS)
        one.syncs.tick(one.harness.plane.core.time.nowMs())
      }
      for (const entry of one.told) put(other, entry.id, entry.record)
      one.told.clear()
      return one.ended.at(-1)
    },
    sent: () => sent,
  }
}

function put({ harness }: Side, id: string, record: InstanceRecord): void {
  const { core } = harness.plane
  receive(
    core,
    { key: keyOfId(id), record },
    { isNewChange: false, isBooting: false, handOver() {} },
  )
}

/** All records of a side without local state. */
function held({ harness }: Side): Record<string, unknown> {
  return Object.fromEntries(
    [...harness.plane.core.table.entries()].map(({ record, ...entry }) => {
      const isOver = record.life?.cancelled === true || record.life?.evicted === true
      return [entry.id, isOver ? { ...record, content: null } : record]
    }),
  )
}

const record: fc.Arbitrary<InstanceRecord> = fc
  .record({
    how: fc.constantFrom(
      'live' as const,
      'live' as const,
      'cancelled' as const,
      'evicted' as const,
    ),
    lifetime: fc.nat(1),
    lifeVersion: fc.nat(2),
    contentVersion: fc.nat(2),
    over: fc.option(fc.nat(2)),
  })
  .map(({ how, lifetime, lifeVersion, contentVersion, over }) => {
    const written = {
      genMs: WALL_MS - 10 + lifetime,
      verMs: WALL_MS + lifeVersion,
      cverMs: WALL_MS + contentVersion,
      // Two writes with one stamp are the same write.
      version: `${lifetime} ${contentVersion}`,
      home: { node: 'n5', inc: 1 },
    }
    const one = how === 'live' ? liveRecord(written) : endedRecord(how, written)
    const by = { node: 'n5', inc: 1 }
    const override = over === null ? null : { over: { at: 1 + over, by }, value: 'down' as const }
    return { ...one, override }
  })
const table = fc.array(fc.tuple(fc.nat(60), record), { maxLength: 60, size: 'max' })

test('any two tables are equal after a complete sync, and the next sync confirms it', () => {
  fc.assert(
    fc.property(table, table, (ours, theirs) => {
      const it = setUp()
      for (const [at, one] of ours) put(it.one, `i${at}`, one)
      for (const [at, one] of theirs) put(it.other, `i${at}`, one)
      const before = it.one.harness.plane.core.digest.root
      const wasEqual = before.join() === it.other.harness.plane.core.digest.root.join()
      expect(it.sync(true)?.outcome).toBe(wasEqual ? 'equal' : 'repaired')
      expect(held(it.one)).toEqual(held(it.other))
      const { root } = it.one.harness.plane.core.digest
      expect(root).toEqual(it.other.harness.plane.core.digest.root)
      expect(it.sync(true)).toEqual({
        node: 'n2',
        outcome: 'equal',
        startedAtMs: it.one.harness.plane.core.time.lastMs - SYNC_RETRY_MS,
        whole: true,
        memory: { forgottenMs: 0, servedMs: 0, hasMetAll: true, isComplete: true },
        direct: ['n9'],
      })
    }),
    { numRuns: 25 },
  )
})

test('repeats lost requests', () => {
  const lost = fc.uniqueArray(fc.integer({ min: 1, max: 12 }), { maxLength: 6 })
  fc.assert(
    fc.property(table, table, lost, (ours, theirs, dropped) => {
      const it = setUp((nth) => dropped.includes(nth))
      for (const [at, one] of ours) put(it.one, `i${at}`, one)
      for (const [at, one] of theirs) put(it.other, `i${at}`, one)
      expect(['equal', 'repaired']).toContain(it.sync(true)?.outcome)
      expect(held(it.one)).toEqual(held(it.other))
    }),
    { numRuns: 25 },
  )
})

test('sends a large table in pages, with each record once', () => {
  const it = setUp()
  for (let at = 0; at < 2_500; at += 1) put(it.other, `i${at}`, liveRecord())
  expect(it.sync(true)?.outcome).toBe('repaired')
  expect(
    [...it.one.harness.plane.core.table.entries()].map((entry) => instanceKeyOf(entry)),
  ).toHaveLength(2_500)
  // The digest, pages with at most a thousand records plus one bucket, and their answers.
  expect(it.sent()).toBeLessThanOrEqual(2 + 2 * 4)
})
