import { copyFileSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { systemClock, type Clock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { receive } from '../replication/receive.ts'
import { decodeHeader } from './codec.ts'
import { setUp, TTL_MS } from './testing/set-up.ts'
import { setUpStarted, shownBy, web } from './testing/started-node.ts'

function journalNameOf(snapshot: string): string {
  const header = decodeHeader(readFileSync(snapshot, 'utf8').split('\n')[0] ?? '')
  return `instances-journal-${header?.clock}.ndjson`
}

test('a killed node restores registrations, changes, cancels and evictions', async () => {
  const { node, newNode, names } = await setUpStarted()
  node.register('new', 'web', { version: '1' })
  node.register('b', 'web', { version: '2' })
  node.plane.cancel({ ...web, id: 'c' })
  node.plane.set({ ...web, id: 'b' }, { statusOverride: 'out_of_service' })
  node.register('short', 'api')
  node.plane.protect({ env: 'default', service: 'api' }, 'forbid')
  node.run(TTL_MS / 2)
  for (const id of ['b', 'new']) node.plane.renew({ ...web, id })
  node.run(TTL_MS / 2 + 2_000)
  node.register('last', 'api')
  await node.append()
  expect(node.ids()).toEqual(['b', 'new'])
  expect(names()).toHaveLength(2)

  const after = newNode()
  await after.load()
  expect(shownBy(after)).toEqual([
    ['b', '2', 'out_of_service'],
    ['new', '1', null],
  ])
  expect(after.ids('api')).toEqual(['last'])
  expect(after.plane.protect({ env: 'default', service: 'api' }, 'forbid').forbidden).toBe(true)
  expect(after.lines.filter((line) => line.startsWith('warn'))).toEqual([])
})

test('a node that is killed before its first snapshot restores its instances', async () => {
  const { node: newNode, names } = setUp()
  for (const id of ['a', 'b']) {
    const node = newNode()
    await node.load()
    node.register(id)
    await node.append()
  }
  expect(names()).toEqual(['instances-journal-0.ndjson'])
  const after = newNode()
  await after.load()
  expect(after.ids()).toEqual(['a', 'b'])
  await after.stop()
  expect(names()).toEqual(['instances.ndjson'])
})

test('appends changes after 50 ms, and no renewals, claims or refreshes', async () => {
  const { node, clock, journals, path } = await setUpStarted()
  await using _ = node.started()
  for (const id of ['a', 'b', 'c']) node.plane.renew({ ...web, id })
  await clock.advance(1_000)
  expect(journals()).toEqual([])

  node.register('new')
  await clock.advance(49)
  expect(journals()).toEqual([])
  await clock.advance(1)
  const hasNew = () => {
    const [name = ''] = journals()
    return (name && readFileSync(path(name), 'utf8').includes('"new"')) || undefined
  }
  await until('the journal contains the change', hasNew, { withinMs: 5_000 })
})

test('changes during an append wait for the next one, and are appended at a stop', async () => {
  const { node, clock, journals, path } = await setUpStarted()
  const stop = new AbortController()
  const running = node.warmStart.journal.run(stop.signal)
  const text = () => readFileSync(path(journals()[0]), 'utf8')
  const timers = clock.pending
  node.register('first')
  clock.advanceNow(50)
  await Promise.resolve()
  node.register('during')
  await until('the next append is planned', () => clock.pending > timers || undefined)
  expect([text().includes('"first"'), text().includes('"during"')]).toEqual([true, false])

  stop.abort()
  await Promise.resolve()
  node.register('last')
  await running
  expect(text()).toContain('"last"')
})

test('restores the instances that peers have sent', async () => {
  const { node, newNode, clock } = await setUpStarted()
  const peer = setUp().node({ node: 'n2', clock })
  peer.register('theirs')
  const record = peer.entry({ id: 'theirs' })?.record
  if (!record) throw new Error('the instance is missing')
  const key = { ...web, zone: 'z1', id: 'theirs' }
  const way = { isNewChange: true, isBooting: false, handOver: () => {} }
  expect(receive(node.plane.core, { key, record }, way)).toBe('merged')
  await node.append()
  const after = newNode()
  await after.load()
  expect(after.ids()).toEqual(['a', 'b', 'c', 'theirs'])
})

test('ignores and removes the journal of another snapshot', async () => {
  const { node, newNode, folder, path, journals } = await setUpStarted()
  node.register('stale')
  await node.append()
  const [name = ''] = journals()
  // An older release reads only the snapshot, and writes another one.
  const older = setUp()
  copyFileSync(path(), older.path())
  const downgraded = older.node()
  await downgraded.load()
  downgraded.register('recent')
  await downgraded.stop()
  copyFileSync(older.path(), path())
  // Not even the name of its journal makes it belong to the new snapshot.
  copyFileSync(path(name), path(journalNameOf(path())))

  const after = newNode()
  await after.load()
  expect(after.ids()).toEqual(['a', 'b', 'c', 'recent'])
  expect(readdirSync(folder)).not.toContain(name)
})

test('a kill at any moment of a write loses no change', async () => {
  const { clock, folder, newNode } = await setUpStarted()
  const moments: { readonly disk: string; readonly shown: unknown }[] = []
  let looks = 0
  let isWriting = false
  // Every reading of this clock takes time, so that the write has many pauses.
  const slow: Clock = {
    wallMs: () => clock.wallMs(),
    monotonicMs: () => clock.monotonicMs() + (looks += 1),
    after: clock.after.bind(clock),
    sleep: async (ms, signal) => {
      if (isWriting && !signal.aborted) await change()
      return clock.sleep(ms, signal)
    },
  }
  const node = newNode({ clock: slow })
  const change = async () => {
    const step = moments.length
    node.register(`during-${step}`)
    node.register(`i-${step}`, 'web', { version: 'changed' })
    node.plane.cancel({ ...web, id: `i-${29 - step}` })
    await node.append()
    moments.push({ disk: setUp(folder).folder, shown: shownBy(node) })
  }
  await node.load()
  for (let at = 0; at < 30; at += 1) node.register(`i-${at}`)
  isWriting = true
  await node.stop()
  moments.push({ disk: folder, shown: shownBy(node) })
  expect(moments.length).toBeGreaterThan(5)
  for (const { disk, shown } of moments) {
    const after = setUp(disk).node()
    await after.load()
    expect(shownBy(after)).toEqual(shown)
  }
})

test('a failed write only ends the journal, and the next snapshot begins another one', async () => {
  const { node, clock, path, journals, names, newNode } = await setUpStarted()
  const name = journalNameOf(path())
  symlinkSync(path('missing/file'), path(name))
  for (const id of ['d', 'e', 'f']) {
    node.register(id)
    await node.append()
  }
  expect(node.ids()).toEqual(['a', 'b', 'c', 'd', 'e', 'f'])
  const warnings = node.lines.filter((line) => line.startsWith('warn'))
  expect(warnings).toEqual([expect.stringContaining('ENOENT')])

  await using _ = node.started()
  await clock.advance(30_000)
  const isWritten = async () => {
    await clock.advance(0)
    return node.outcomes.length === 1 && !names().includes(name) ? true : undefined
  }
  await until('a snapshot was written', isWritten, { withinMs: 5_000 })
  node.register('g')
  await node.append()
  expect(journals()).toHaveLength(1)
  const after = newNode()
  await after.load()
  expect(after.ids()).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g'])
})

test('a long journal leads to an early snapshot, and has a maximum size', async () => {
  const journalLimits = { longBytes: 2_000, maxBytes: 4_000, waitingMax: 100 }
  const { node, clock, path, journals } = await setUpStarted({ journalLimits })
  node.register('d')
  await node.append()
  for (let at = 0; at < 50; at += 1) {
    node.register(`i-${at}`)
    await node.append()
  }
  expect(readFileSync(path(journals()[0])).length).toBeLessThanOrEqual(4_000)
  expect(node.lines.filter((line) => line.startsWith('warn'))).toHaveLength(1)
  // The set-up has advanced the clock for as long as the real disk took.
  const startedMs = clock.monotonicMs()
  await using _ = node.started()
  const isWritten = async () => {
    await clock.advance(1)
    return node.outcomes.length === 1 || undefined
  }
  await until('a snapshot was written', isWritten, { withinMs: 5_000 })
  expect(clock.monotonicMs() - startedMs).toBeLessThan(15_000)
})

test('a disk that does not respond ends the journal, and not the node', async () => {
  const journalLimits = { longBytes: 1_000_000, maxBytes: 1_000_000, waitingMax: 10 }
  const { node, journals } = await setUpStarted({ journalLimits })
  for (let at = 0; at < 30; at += 1) node.register(`i-${at}`)
  await node.append()
  expect(node.ids()).toHaveLength(33)
  expect(journals()).toEqual([])
  const warnings = node.lines.filter((line) => line.startsWith('warn'))
  expect(warnings).toEqual([expect.stringContaining('does not respond')])
})

test('a stop without time for a snapshot keeps all changes', async () => {
  const { node, newNode } = await setUpStarted({ clock: systemClock, optionalWithinMs: 1 })
  for (let at = 0; at < 10_000; at += 1) node.register(`i-${at}`)
  await node.warmStart.run(AbortSignal.abort())
  expect(node.outcomes).toEqual([])
  expect(node.lines.at(-1)).toMatch(/^info: left the last changes/)
  const after = newNode({ clock: systemClock })
  await after.load()
  expect(after.ids()).toHaveLength(10_003)
})

test('a stop takes its time for the snapshot if the journal has ended', async () => {
  const journalLimits = { longBytes: 1e9, maxBytes: 10, waitingMax: 1e9 }
  const { node, newNode } = await setUpStarted({
    optionalWithinMs: 0,
    journalLimits,
    clock: systemClock,
  })
  for (let at = 0; at < 5_000; at += 1) node.register(`i-${at}`)
  await node.warmStart.run(AbortSignal.abort())
  const after = newNode({ clock: systemClock })
  await after.load()
  expect(after.ids()).toHaveLength(5_003)
})

test.for(['append', 'stop'] as const)(
  'keeps hidden instances with their overrides, cancels of unknown instances, and the memory: %s',
  async (end) => {
    const { node, newNode, clock } = await setUpStarted()
    const session = clock.wallMs()
    node.plane.set({ ...web, id: 'a' }, { statusOverride: 'down' })
    node.run(TTL_MS + 2_000)
    expect(() => node.plane.cancel({ ...web, id: 'late' }, session)).toThrow('late')
    Object.assign(node.plane.core.memory, { forgottenMs: 7, peerCount: 2 })
    await node[end]()

    const after = newNode()
    await after.load()
    expect(after.ids()).toEqual([])
    expect(after.plane.core.memory).toMatchObject({ forgottenMs: 7, peerCount: 2 })
    expect(after.entry({ id: 'late' })?.record.life?.cancelled).toBe(true)
    after.plane.renew({ ...web, id: 'a' })
    expect(shownBy(after)).toEqual([['a', '', 'down']])
  },
)

test('a journal that was cut anywhere keeps all complete changes, and the next process continues it', async () => {
  const { node, folder, path, journals } = await setUpStarted()
  const states = [{ bytes: 0, shown: shownBy(node) }]
  const steps = [
    () => node.register('d'),
    () => node.register('a', 'web', { version: 'größer' }),
    () => node.plane.cancel({ ...web, id: 'b' }),
    () => node.register('b', 'web', { version: '3' }),
    () => node.plane.cancel({ ...web, id: 'd' }),
  ]
  for (const step of steps) {
    step()
    await node.append()
    const bytes = readFileSync(path(journals()[0])).length
    states.push({ bytes, shown: shownBy(node) })
  }
  const [name = ''] = journals()
  const whole = readFileSync(path(name))
  const cuts = states.flatMap(({ bytes }) => [bytes - 2, bytes - 1, bytes, bytes + 1])
  for (let at = 0; at < whole.length; at += 37) cuts.push(at)
  for (const length of cuts.filter((at) => at >= 0)) {
    const disk = setUp(folder)
    writeFileSync(disk.path(name), whole.subarray(0, length))
    const second = disk.node()
    await second.load()
    const expected = states.findLast(({ bytes }) => bytes - 1 <= length)?.shown
    expect(shownBy(second), `${length} bytes`).toEqual(expected)
    second.register('later')
    await second.append()
    const third = disk.node()
    await third.load()
    expect(shownBy(third), `${length} bytes, continued`).toEqual(shownBy(second))
  }
})
