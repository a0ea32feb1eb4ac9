import { silentLog, start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { etcdProgram, isAtLeast } from '../../../../../../scripts/programs/etcd.mjs'
import { recordingLog } from '../../../testing/observers/recording-log.ts'
import { ALARM_TYPE } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import { Maintenance, type MaintenanceOptions } from './maintenance.ts'
import { ask, FOUND, joinCluster, setUpMember } from './testing/member-fixture.ts'
import { isTurnOf } from './turns.ts'

const MIB = 1_024 * 1_024

/** Starts a member, and a function that starts its maintenance. */
async function setUp(options: Parameters<typeof setUpMember>[0] = {}) {
  const { open } = await setUpMember(options)
  const member = open()
  await member.begin(FOUND)
  const { url } = member
  const { log, lines } = recordingLog()
  const maintain = (more: Partial<MaintenanceOptions> = {}) => {
    const { quotaBytes = 8_192 * MIB } = options
    const parts = { isRunning: () => true, clock: systemClock, log }
    const maintenance = new Maintenance({ url, quotaBytes, ...parts, ...more })
    const running = start(maintenance)
    onTestFinished(() => running[Symbol.asyncDispose]())
    return maintenance
  }
  /** Overwrites one key with a large value. */
  const overwrite = async (times: number) => {
    const request_put = { key: Buffer.from('key'), value: Buffer.alloc(MIB) }
    for (let count = 0; count < times; count += 1) {
      await ask(url, METHODS.txn, { compare: [], success: [{ request_put }] })
    }
  }
  const alarms = async () => (await ask(url, METHODS.alarm, { action: 0 })).alarms
  return { member, url, lines, maintain, overwrite, alarms }
}

async function compact(url: string, revision: number) {
  await ask(url, METHODS.compact, { revision, physical: true })
  // etcd counts freed pages only at a write, and only after the readers of those pages have ended.
  const request_put = { key: Buffer.from('later'), value: Buffer.alloc(1) }
  await until('etcd has counted the freed pages', async () => {
    await ask(url, METHODS.txn, { compare: [], success: [{ request_put }] })
    const { dbSize, dbSizeInUse } = await ask(url, METHODS.status, {})
    return Number(dbSizeInUse) < Number(dbSize) / 2 || undefined
  })
}

test('a full database accepts writes again', async () => {
  const quotaBytes = 24 * MIB
  const { member, overwrite, alarms } = await setUp({ quotaBytes })
  await expect(overwrite(40)).rejects.toThrow('database space exceeded')
  expect(await alarms()).toHaveLength(1)
  await using _running = start(member)
  await until('the alarm ends', async () => (await alarms()).length === 0 || undefined)
  await overwrite(1)
  await until('the status shows it', () => {
    return member.status().database?.alarms.length === 0 || undefined
  })
  expect(member.status().database).toMatchObject({ quotaBytes, alarms: [] })
  expect(member.status().database?.sizeBytes).toBeLessThan(quotaBytes / 2)
})

test('overwrites alone never fill the database', async () => {
  const quotaBytes = 64 * MIB
  const { lines, maintain, overwrite, alarms } = await setUp({ quotaBytes })
  // Ties the rate of the writes to that of the measurements, whatever the speed of the machine.
  let rounds = 0
  const sleep = (ms: number, signal: AbortSignal) => {
    if (ms < 1_000) rounds += 1
    return systemClock.sleep(ms < 1_000 ? 50 : ms, signal)
  }
  maintain({ clock: { ...systemClock, sleep } })
  for (let written = 0; written < 200; written += 2) {
    const before = rounds
    await overwrite(2)
    await until('it has measured', () => rounds > before || undefined)
  }
  expect(await alarms()).toEqual([])
  expect(lines.at(-1)).toMatch(/^info: compacted the history/)
})

test('a database whose content exceeds the quota keeps its alarm until keys are deleted', async () => {
  const { url, maintain, alarms } = await setUp({ quotaBytes: 16 * MIB })
  // Small values leave almost no unused pages, so only the deletion justifies a defragmentation.
  const put = (nr: number) => {
    const request_put = { key: Buffer.from(`key/${nr}`), value: Buffer.alloc(MIB / 16) }
    return ask(url, METHODS.txn, { compare: [], success: [{ request_put }] })
  }
  await expect(
    (async () => {
      for (let nr = 0; nr < 480; nr += 1) await put(nr)
    })(),
  ).rejects.toThrow('database space exceeded')
  const maintenance = maintain()
  await until('it has looked', () => maintenance.status())
  expect(maintenance.status()?.alarms).toEqual(['no_space'])
  await expect(put(1)).rejects.toThrow('database space exceeded')
  const request_delete_range = { key: Buffer.from('key/'), range_end: Buffer.from('key0') }
  await ask(url, METHODS.txn, { compare: [], success: [{ request_delete_range }] })
  await until('writes succeed again', () => put(1))
  expect(await alarms()).toEqual([])
})

test.each([
  ['disarms the alarm of a removed member', ALARM_TYPE.noSpace, []],
  ['keeps the alarm for damaged data', ALARM_TYPE.corrupt, ['corrupt']],
])('%s', async (_, alarm, expected) => {
  const { url, maintain, alarms } = await setUp()
  const activate = 1 as 0
  await ask(url, METHODS.alarm, { action: activate, memberID: '77', alarm })
  const maintenance = maintain()
  await until('the status shows it', () => {
    return maintenance.status()?.alarms.length === expected.length || undefined
  })
  expect(maintenance.status()?.alarms).toEqual(expected)
  expect(await alarms()).toHaveLength(expected.length)
})

test('defragments a file that is much larger than its content', async () => {
  const { url, lines, maintain, overwrite } = await setUp()
  await overwrite(30)
  const { header, dbSize } = await ask(url, METHODS.status, {})
  await compact(url, Number(header?.revision))
  const maintenance = maintain({ worthBytes: 20 * MIB })
  await until('the file is small', () => {
    const { sizeBytes = Infinity } = maintenance.status() ?? {}
    return sizeBytes < Number(dbSize) / 4 || undefined
  })
  expect(lines).toEqual([expect.stringMatching(/^info: defragmented the database of etcd/)])
})

test('a leader hands over before it defragments', async () => {
  const first = await setUpMember()
  const second = await setUpMember({ name: 'n2' })
  const [leader, other] = [first.open(), second.open()]
  await leader.begin(FOUND)
  const { url } = leader
  const ID = await joinCluster(other, second.raft, { url, name: 'n1', raft: first.raft })
  const request_put = { key: Buffer.from('key'), value: Buffer.alloc(MIB) }
  for (let count = 0; count < 10; count += 1) {
    await ask(url, METHODS.txn, { compare: [], success: [{ request_put }] })
  }
  const { header } = await ask(url, METHODS.status, {})
  await compact(url, Number(header?.revision))

  const own = header?.member_id ?? ''
  const offsetMs = [0, 15_000, 30_000, 45_000].find((ms) => {
    return isTurnOf(own, [own, ID], systemClock.wallMs() + ms)
  })
  const clock = { ...systemClock, wallMs: () => systemClock.wallMs() + (offsetMs ?? 0) }
  const maintenance = new Maintenance({
    url,
    quotaBytes: 100 * MIB,
    worthBytes: 5 * MIB,
    isRunning: () => true,
    clock,
    log: silentLog,
  })
  await using _running = start(maintenance)
  await until('the file is small', () => {
    return (maintenance.status()?.sizeBytes ?? Infinity) < 5 * MIB || undefined
  })
  expect((await ask(url, METHODS.status, {})).leader).toBe(ID)
})

test('members that do not tolerate empty entries get none', async () => {
  const { url, maintain, overwrite } = await setUp()
  const otherEntries = async () => {
    const { raftIndex, header } = await ask(url, METHODS.status, {})
    return Number(raftIndex) - Number(header?.revision)
  }
  await overwrite(1)
  const before = await otherEntries()
  let refusals = 0
  maintain({
    logLimits: () => ({ entries: 1_000, maxBytes: 1 }),
    mayFill: () => {
      refusals += 1
      return Promise.resolve(false)
    },
  })
  const exceed = async () => {
    await overwrite(1)
    return refusals > 1 || undefined
  }
  await until('the log has exceeded its budget twice', exceed, { everyMs: 250 })
  // A new etcd appends a few entries itself.
  expect(await otherEntries()).toBeLessThan(before + 10)
})

test('the node displaces large entries from the raft log', async () => {
  const memory = { nodeLimitBytes: 16 * MIB, machineBytes: 1_024 * MIB }
  const { member, url, overwrite } = await setUp({ memory })
  const position = async () => {
    const { raftIndex, header } = await ask(url, METHODS.status, {})
    return { index: Number(raftIndex), revision: header?.revision }
  }
  await using _running = start(member)
  await until('the member was measured', () => member.status().database && member.status().memory)
  expect(member.status().memory?.limitBytes).toBe(504 * MIB)
  expect(member.status().memory?.bytes).toBeGreaterThan(MIB)
  const { index } = await position()
  await overwrite(8)
  const { revision } = await position()
  // From 3.5.14 on, a node with little memory tells etcd to keep fewer entries.
  const keptEntries = isAtLeast(etcdProgram(), '3.5.14') ? 2_000 : 6_000
  await until(
    'the log has moved on',
    async () => (await position()).index > index + keptEntries || undefined,
  )
  expect((await position()).revision).toBe(revision)
})
