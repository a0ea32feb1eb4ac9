import { readFileSync } from 'node:fs'
import { CHECKS_METADATA_KEY, checksText } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import type { InstanceRecord } from '../../instances/index.ts'
import { dutyState, ranksFirst, type DutyFacts, type DutyState } from './duty-state.ts'

const place = { env: 'prod', service: 'db', zone: 'z', id: 'db-1' }
const definition = { addresses: ['tcp://10.0.0.1:5432'], checks: [{ target: 'tcp' }] }
const stored = { place, definition, createRevision: 5, revision: 5 }
const NO_RECORD = { life: null, content: null } as InstanceRecord

/** A record with the parts that the state depends on. */
function recordOf(
  revision: number | undefined,
  { checker = 'home', home = 'me', cancelled = false } = {},
): InstanceRecord {
  const content = {
    ...definition,
    status: 'up',
    ttlMs: 30_000,
    metadata: { [CHECKS_METADATA_KEY]: checksText(definition.checks) },
    ...(revision !== undefined && { persistence: { revision, checker } }),
  }
  const life = { cancelled, evicted: false, home: { node: home } }
  return { life, content } as unknown as InstanceRecord
}

const ranked = (ranks: string[], canCheck = true) => ({ defined: { stored, ranks, canCheck } })
const USUAL: DutyFacts = {
  node: 'me',
  ...ranked(['me', 'b', 'c']),
  record: recordOf(5),
  viewRevision: 9,
  cancelledRevision: 0,
  isAlone: false,
  isSettled: true,
}
const none = { defined: undefined }
const noView = { ...none, viewRevision: undefined }
const next = ranked(['b', 'me', 'c'])
const asked = { ...next, record: recordOf(5, { checker: 'asked' }) }
const young = { isSettled: false }

const CASES: readonly (readonly [string, Partial<DutyFacts>, Partial<DutyState>])[] = [
  ['nothing is left', { ...none, record: NO_RECORD }, { kind: 'gone' }],
  [
    'the record is cancelled',
    { ...none, record: recordOf(5, { cancelled: true }) },
    { kind: 'gone' },
  ],
  ['the instance is an ordinary one', { ...none, record: recordOf(undefined) }, { kind: 'gone' }],
  [
    'no view, alone',
    { ...noView, isAlone: true },
    { kind: 'viewless', renews: true, ttlMs: 30_000 },
  ],
  ['no view, with peers', noView, { kind: 'viewless', renews: false }],
  [
    'no definition, at the home',
    { ...none, viewRevision: 5 },
    { kind: 'orphaned', isCertain: true },
  ],
  [
    'no definition in an old view',
    { ...none, viewRevision: 4 },
    { kind: 'orphaned', isCertain: false },
  ],
  [
    'the definition was just deleted',
    { ...none, ...young },
    { kind: 'orphaned', isCertain: false },
  ],
  [
    'no definition, not at the home',
    { ...none, record: recordOf(5, { home: 'b' }) },
    { kind: 'idle' },
  ],

  [
    'a cancel, at the first',
    { cancelledRevision: 5 },
    { kind: 'cancelled', isFirst: true, revision: 5 },
  ],
  [
    'a cancel, at the second',
    { ...asked, cancelledRevision: 5 },
    { kind: 'cancelled', isFirst: false },
  ],
  ['a cancel of an earlier definition', { cancelledRevision: 4 }, { kind: 'first' }],

  ['the usual first node', {}, { kind: 'first', canCheck: true, hasSecond: true }],
  ['the only node', ranked(['me']), { kind: 'first', hasSecond: false }],
  ['no node can check', ranked(['me', 'b'], false), { kind: 'first', canCheck: false }],
  ['the record has arrived early', young, { kind: 'first' }],
  ['the record has not arrived in time', { record: NO_RECORD }, { kind: 'first' }],
  ['a later record that the view covers', { record: recordOf(9) }, { kind: 'first' }],
  [
    'a record is on its way',
    { record: NO_RECORD, ...young },
    { kind: 'settling', isFirst: true, renews: false },
  ],
  ['a change is on its way', { record: recordOf(4), ...young }, { kind: 'settling', renews: true }],
  ['the view is behind', { record: recordOf(10) }, { kind: 'settling', renews: true }],

  ['the second is not asked', next, { kind: 'idle' }],
  ['the second is asked', asked, { kind: 'second' }],
  [
    'the second has answered',
    { ...next, record: recordOf(5, { checker: 'second' }) },
    { kind: 'second' },
  ],
  ['the second cannot check', { ...asked, ...ranked(['b', 'me'], false) }, { kind: 'idle' }],
  ['the third', { ...asked, ...ranked(['b', 'c', 'me']) }, { kind: 'idle' }],
  [
    'the second has an old view',
    { ...next, record: recordOf(10, { checker: 'asked' }) },
    { kind: 'settling', isFirst: false, renews: false },
  ],
  [
    'the second has an old record',
    { ...next, record: recordOf(4, { checker: 'asked' }) },
    { kind: 'standby' },
  ],
]

test.each(CASES)('derives the state: %s', (_situation, changes, expected) => {
  const facts = { ...USUAL, ...changes }
  const state = dutyState(facts)
  expect(state).toMatchObject(expected)
  expect(ranksFirst(state)).toBe(facts.defined?.ranks[0] === 'me')
})

test('SPEC.md has exactly these states, and cites tests that exist', () => {
  const read = (file: string) => readFileSync(new URL(file, import.meta.url), 'utf8')
  const spec = read('SPEC.md')
  const states = [...spec.matchAll(/^\| `([a-z]+)` \|/gm)].map(([, kind]) => kind)
  expect(new Set(states)).toEqual(new Set(CASES.map(([, , { kind }]) => kind)))
  const cited = [...spec.matchAll(/`([\w.-]+\.test\.ts)`: "([^"]+)"/g)]
  expect(cited.length).toBeGreaterThan(10)
  for (const [, file = '', title = ''] of cited) expect(read(file)).toContain(title)
})
