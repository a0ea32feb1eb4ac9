import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { putRecord } from '../json-record.ts'
import { FAMILY, kvKey } from '../key-schema.ts'
import { KvTable } from '../view/kv-table.ts'
import { KeyDraft, type DraftSource, type KeyStep } from './key-draft.ts'
import { MarkTable } from './mark-table.ts'
import { aliveKey, markKey, sessionKey, writeMark } from './records.ts'
import { SessionTable } from './session-table.ts'

const CONTENT = { key: 'lock', value: Buffer.from('v'), flags: undefined }
const PUT = { kind: 'put', ...CONTENT } as const

function acquire(session: string): KeyStep {
  return { kind: 'acquire', session, ...CONTENT }
}

function release(session: string): KeyStep {
  return { kind: 'release', session, ...CONTENT }
}

/** Creates the sessions `ann` and `bob`, and stores the result of `earlier` at revision 5. */
function setUp(...earlier: KeyStep[]) {
  const clock = new FakeClock()
  const kv = new KvTable()
  const sessions = new SessionTable()
  const marks = new MarkTable(kv, sessions, clock)
  const store = (operation: Operation) => {
    if (operation.kind !== 'put') throw new Error('The set-up stores only puts.')
    const entry = { ...operation, createRevision: 5, modRevision: 5, lease: 0 }
    if (entry.key.startsWith(FAMILY.kv)) kv.put(entry)
    else if (entry.key.startsWith(FAMILY.mark)) marks.put(entry)
    else sessions.put(entry)
  }
  const draft = (steps: KeyStep[], mayUse: DraftSource['mayUse'] = () => true) => {
    const view = { tables: { kv, sessions, marks }, revision: 5, nowMs: clock.monotonicMs() }
    return new KeyDraft({ ...view, mayUse, readable: undefined, typeFlagsOf: undefined }, steps)
  }
  for (const id of ['ann', 'bob']) {
    store(putRecord(sessionKey(id), { atEnd: 'release', lockDelayMs: 0, note: '{}' }))
    store(putRecord(aliveKey(id), {}))
  }
  for (const operation of draft(earlier).commit()?.then ?? []) store(operation)
  return { clock, sessions, store, draft }
}

test('an acquire commits only if the key, the session and the lock delay are unchanged', () => {
  const commit = setUp(PUT)
    .draft([acquire('ann')])
    .commit()

  expect(commit?.compares).toEqual([
    unchanged(kvKey('lock'), 5),
    { kind: 'exists', key: aliveKey('ann'), exists: true },
    unchanged(markKey('w', 'lock'), 0),
  ])
  expect(commit?.then).toContainEqual(writeMark('h', 'lock', { count: 1, holder: 'ann' }))
})

test.each<[KeyStep['kind'], string, KeyStep]>([
  ['acquire', 'holder', acquire('bob')],
  ['acquire', 'session', acquire('unknown')],
  ['release', 'holder', release('bob')],
  ['checkHolder', 'holder', { kind: 'checkHolder', key: 'lock', session: 'bob' }],
  ['put', 'changed', { ...PUT, ifRevision: 0 }],
  ['delete', 'changed', { kind: 'delete', key: 'lock', ifRevision: 4 }],
  ['checkRevision', 'changed', { kind: 'checkRevision', key: 'lock', revision: 4 }],
  ['checkAbsent', 'exists', { kind: 'checkAbsent', key: 'lock' }],
  ['get', 'missing', { kind: 'get', key: 'absent' }],
])('nothing is written if the step %s fails with the reason %j', (_kind, reason, step) => {
  const draft = setUp(acquire('ann')).draft([{ ...PUT, key: 'other' }, step])

  expect(draft.failures).toMatchObject([{ at: 1, reason }])
  expect(draft.commit()).toBeUndefined()
})

test("a caller can neither acquire nor release with another owner's session", () => {
  const { draft } = setUp(acquire('ann'))

  const { failures } = draft([acquire('ann'), release('ann')], (session) => session === 'bob')

  expect(failures).toMatchObject([{ reason: 'session' }, { reason: 'holder' }])
})

test('an expired session fails its holder check, but its key is not free until it is released', () => {
  const { draft, sessions } = setUp(acquire('ann'))
  sessions.delete(aliveKey('ann'))

  const { failures } = draft([{ kind: 'checkHolder', key: 'lock', session: 'ann' }, acquire('bob')])

  expect(failures).toMatchObject([{ reason: 'holder' }, { reason: 'holder' }])
})

test('a key cannot be acquired until its lock delay has passed', () => {
  const { clock, store, draft } = setUp()
  store(writeMark('w', 'lock', { delayMs: 1_000 }))

  clock.advanceNow(999)
  expect(draft([acquire('ann')]).failures).toMatchObject([{ reason: 'delayed' }])

  clock.advanceNow(1)
  expect(draft([acquire('ann')]).failures).toEqual([])
})

test('only a new holder raises the lock count', () => {
  const { draft } = setUp(acquire('ann'))

  expect(draft([acquire('ann')]).commit()).toBeUndefined()
  expect(draft([release('ann'), acquire('bob')]).results[1]).toMatchObject([
    { holder: 'bob', lockCount: 2 },
  ])
})

test('a put keeps the holder of a key', () => {
  const { results } = setUp(acquire('ann')).draft([{ ...PUT, value: Buffer.from('new') }])

  expect(results[0]).toMatchObject([{ holder: 'ann', lockCount: 1 }])
})

test('a put without flags clears them, unless it asks to keep them', () => {
  const { draft } = setUp({ ...PUT, flags: '42' })

  expect(draft([PUT]).results[0]).toMatchObject([{ flags: '0' }])
  expect(draft([{ ...PUT, keepsFlags: true }]).results[0]).toMatchObject([{ flags: '42' }])
})

test('a list includes the changes of earlier steps, in key order', () => {
  const { draft } = setUp({ ...PUT, key: 'a/2' }, { ...PUT, key: 'a/3' }, PUT)

  const { results } = draft([
    { ...PUT, key: 'a/1' },
    { kind: 'delete', key: 'a/3' },
    { kind: 'list', key: 'a/' },
  ])

  expect(Array.from(results[2] ?? [], ({ key }) => key)).toEqual(['a/1', 'a/2'])
})

test('deleting a prefix discards earlier puts below it, and guards against concurrent puts', () => {
  const { draft } = setUp({ ...PUT, key: 'a/1' }, PUT)

  const commit = draft([
    { ...PUT, key: 'a/2' },
    { kind: 'deletePrefix', key: 'a/' },
  ]).commit()

  expect(commit?.then).toEqual([{ kind: 'delete', key: kvKey('a/1') }])
  expect(commit?.compares).toContainEqual({
    kind: 'unchanged_since',
    prefix: kvKey('a/'),
    revision: 5,
  })
})

test('a put that changes only the flags is written', () => {
  const { draft } = setUp({ ...PUT, flags: '42' })

  expect(draft([{ ...PUT, flags: '7' }]).commit()?.then).toContainEqual(
    writeMark('f', 'lock', { flags: '7' }),
  )
})
