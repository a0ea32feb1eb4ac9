import { expect, test } from 'vitest'
import type { ChangeEvent } from './events.ts'
import { Journal } from './journal.ts'

const LIMITS = { keepMs: 86_400_000, maxBytes: 20_000 }

const write = (name: string, revision = 1): ChangeEvent => ({
  kind: 'key',
  action: 'changed',
  name,
  revision,
})
const failure = (instance: string): ChangeEvent => ({
  kind: 'instance',
  action: 'silent',
  env: 'e',
  name: 'web',
  instance,
  place: [instance],
})
const countsOf = ({ records }: Journal): number[] =>
  Array.from(records.values(), ({ count }) => count)
const trim = (journal: Journal, nowMs: number): unknown => [...journal.trim(nowMs)]

test('a busy key gets five records, and the last one counts its further writes', () => {
  const journal = new Journal(LIMITS, 0)
  for (let at = 1; at <= 1_000; at += 1) journal.add(write('busy', at), at)
  journal.add({ ...write('busy'), principal: 'ann' }, 1_001)

  expect(countsOf(journal)).toEqual([1, 1, 1, 1, 996, 1])
  expect(journal.records.get('5')).toMatchObject({
    firstAt: 5,
    at: 1_000,
    firstRevision: 5,
    revision: 1_000,
  })
})

test.for([
  [[30_000, 9_000, 60_000], 9_000],
  [[30_000, 0, 60_000], undefined],
  [[0, 30_000], undefined],
] as const)('events with the leads %j leave their record %s', ([leads, leadMs]) => {
  const journal = new Journal(LIMITS, 0)
  for (const [at, lead] of leads.entries())
    journal.add({ ...failure(`i${at}`), ...(lead > 0 && { leadMs: lead }) }, at)

  expect(journal.records.get('1')?.leadMs).toBe(leadMs)
})

test('a record counts each instance once, and ends after a pause of two minutes', () => {
  const journal = new Journal(LIMITS, 0)
  for (const id of ['a', 'a', 'b', 'c']) journal.add(failure(id), 0)
  journal.add(failure('d'), 120_000)
  journal.add(failure('e'), 240_001)

  expect(countsOf(journal)).toEqual([4, 1])
  expect(journal.records.get('1')).toMatchObject({
    ids: ['a', 'b', 'c'],
    hosts: ' ,a, ,b, ,c, ,d,',
  })
})

test('an action without a pause gets a new record after an hour', () => {
  const journal = new Journal(LIMITS, 0)
  for (let minute = 0; minute <= 61; minute += 1)
    journal.add(failure(`i${minute}`), minute * 60_000)

  expect(countsOf(journal)).toEqual([61, 1])
})

test('a flood of keys displaces only its own folder, and the journal says so', () => {
  const journal = new Journal(LIMITS, 0)
  journal.add(write('config/limit'), 1)
  journal.add(failure('a'), 1)
  for (let at = 2; at < 60; at += 1) journal.add(write(`jobs/${at}`), at)
  trim(journal, 200)

  const [first, second, third] = journal.records.values()
  expect([first?.name, second?.name]).toEqual(['config/limit', 'web'])
  expect(journal.heldBytes).toBeGreaterThan(17_000)
  expect(journal.heldBytes).toBeLessThanOrEqual(18_000)
  expect(journal.completeSince).toEqual({ instances: 0, keys: third?.at, leases: 0 })
})

test('a journal with room drops only the records that are too old', () => {
  const journal = new Journal(LIMITS, 0)
  for (let at = 1; at <= 48; at += 1) journal.add(write(`k${at}`), at)
  trim(journal, LIMITS.keepMs + 2)

  expect([journal.records.size, journal.completeSince.keys]).toEqual([47, 2])
})

test('ever new weights get five records with their weight, and one for the rest', () => {
  const journal = new Journal(LIMITS, 0)
  for (let at = 1; at <= 100; at += 1)
    journal.add({ ...failure(`i${at}`), action: 'weighted', detail: String(at) }, at)

  expect(countsOf(journal)).toEqual([1, 1, 1, 1, 1, 95])
  expect(Array.from(journal.records.values(), ({ detail }) => detail).slice(4)).toEqual([
    '5',
    undefined,
  ])
})

test.for([
  [32, 32],
  [33, 34],
] as const)(
  'after %i versions at once, another instance of the first one makes %i records',
  ([versions, records]) => {
    const journal = new Journal(LIMITS, 0)
    const arrival = { ...failure('a'), kind: 'deployment', action: 'registered' } as const
    for (let at = 0; at <= versions; at += 1)
      journal.add({ ...arrival, version: `v${at % versions}` }, at)

    expect(journal.records.size).toBe(records)
  },
)

test('arrivals continue a record only with its env and version, and until it ends or is dropped', () => {
  const journal = new Journal(LIMITS, 0)
  const arrive = (instance: string, atMs: number, more: Partial<ChangeEvent> = {}): void => {
    const arrival = { kind: 'deployment', action: 'registered', version: '1' } as const
    journal.add({ ...failure(instance), ...arrival, isFirst: true, ...more }, atMs)
  }
  for (const id of ['a', 'b']) arrive(id, 0)
  arrive('a', 0, { isFirst: false })
  arrive('c', 0, { env: 'other' })
  arrive('d', 0)
  arrive('e', 0, { version: '2' })
  arrive('f', 600_000, { version: '2' })
  arrive('g', 1_200_001, { version: '2' })
  expect(countsOf(journal)).toEqual([3, 1, 2, 1])

  trim(journal, 2 * LIMITS.keepMs)
  arrive('h', 1_200_002, { version: '2' })
  expect(countsOf(journal)).toEqual([1])
})

test('two sources with a flood are cut to the same size, and services and keys keep their records', () => {
  const journal = new Journal(LIMITS, 0)
  for (let at = 0; at < 100; at += 1) {
    journal.add({ kind: 'machine', action: 'silent', name: `m${at}` }, at)
    journal.add({ ...write(`l/${at}`), kind: 'lease' }, at)
    if (at < 5) journal.add({ ...failure('a'), name: `s${at}` }, at)
    if (at < 3) journal.add(write(`config/${at}`), at)
  }
  trim(journal, 100)
  const kinds = Array.from(journal.records.values(), ({ kind }) => kind)
  const countOf = (kind: string) => kinds.filter((one) => one === kind).length

  expect(['machine', 'lease', 'instance', 'key'].map(countOf)).toEqual([15, 21, 5, 3])
})

test('failures are combined by their status, whatever their reasons', () => {
  const journal = new Journal(LIMITS, 0)
  for (const [at, detail] of ['down: 10.0.0.1', 'down: 10.0.0.2', 'starting'].entries())
    journal.add({ ...failure(`i${at}`), action: 'failed', detail }, at)

  expect(countsOf(journal)).toEqual([2, 1])
})

test('a record that has had a repetition counts each later event, and its hosts count as memory', () => {
  const journal = new Journal(LIMITS, 0)
  for (const id of ['a', 'a']) journal.add(failure(id), 0)
  const bytes = journal.heldBytes
  journal.add(failure('b'), 0)

  expect(journal.records.get('1')).toMatchObject({ count: 2, repeats: 3 })
  expect(journal.heldBytes - bytes).toBe(' ,b,'.length)
})

test('between two trims, floods stop a quarter above the limit, and other folders are recorded', () => {
  const journal = new Journal(LIMITS, 0)
  for (let at = 1; at <= 1_000; at += 1) journal.add(write(`job${at % 2}/${at}`), at)
  journal.add(write('config/limit'), 1_001)
  for (let at = 1; at <= 20; at += 1) journal.add(failure(`i${at}`), 1_001)

  const names = Array.from(journal.records.values(), ({ name }) => name)
  expect(names.slice(-3)).toEqual(['job0/82', 'config/limit', 'web'])
  expect(journal.completeSince).toEqual({ instances: 0, keys: 1_001, leases: 0 })

  trim(journal, 1_002)
  for (let at = 1; at <= 20; at += 1) journal.add(write(`other/${at}`), 1_003)
  journal.add(write('job0/last'), 1_003)
  expect([...journal.records.values()].at(-1)?.name).toBe('job0/last')
})

test('a flood of ever new folders displaces no service', () => {
  const journal = new Journal(LIMITS, 0)
  journal.add(failure('a'), 1)
  for (let at = 2; at < 100; at += 1) journal.add(write(`job-${at}/state`), at)
  trim(journal, 100)

  const [first, second] = journal.records.values()
  expect([first?.name, second?.name]).toEqual(['web', 'job-58/state'])
  expect(journal.completeSince).toEqual({ instances: 0, keys: 58, leases: 0 })
})

test('a busy service displaces no other service', () => {
  const journal = new Journal(LIMITS, 0)
  journal.add({ ...failure('a'), name: 'quiet' }, 1)
  for (let at = 2; at < 100; at += 1) journal.add({ ...failure('a'), principal: `p${at}` }, at)
  trim(journal, 100)

  expect(journal.records.get('1')?.name).toBe('quiet')
  expect(journal.records.has('2')).toBe(false)
})

test('only a deployment has the share of its version, and only while that is known', () => {
  const journal = new Journal(LIMITS, 0)
  const arrival = { ...failure('a'), kind: 'deployment', version: '2', total: 3, up: 3 } as const
  const running = () => journal.records.get('1')?.running

  journal.add({ ...arrival, action: 'registered', versions: '2' }, 1)
  expect(running()).toBeUndefined()
  journal.add({ ...arrival, action: 'deployed', earlierVersion: '1', versions: '2' }, 2)
  expect(running()).toBe(3)
  journal.add({ ...arrival, action: 'deployed', earlierVersion: '1' }, 3)
  expect(running()).toBeUndefined()
})
