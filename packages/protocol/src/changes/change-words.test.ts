import { expect, test } from 'vitest'
import type { ResourceChange } from '../resources/resource-change.ts'
import { changeSentence, changeSubject, hasDuration } from './change-words.ts'
import type { ChangeRow } from './change.ts'

const ROW: ChangeRow = {
  id: '1',
  at: 0,
  firstAt: 0,
  kind: 'machine',
  action: 'silent',
  name: 'x',
  count: 1,
}
const PURGED: ResourceChange = {
  id: 'c',
  at: 0,
  origin: 'client',
  principal: 'ann',
  counts: [],
  hasGap: true,
  edits: [],
}
const DEPLOYED = {
  kind: 'deployment',
  action: 'deployed',
  version: '2',
  earlierVersion: '1',
} as const
const RECOVERED = { kind: 'instance', action: 'recovered' } as const
const effects = [3, 2, 0, 1].map((up) => ({ env: 'e', service: `s${up}`, count: 2, up, at: 0 }))

test.for<readonly [string, Partial<ChangeRow>]>([
  [
    'x drained by bob for 4 h: kernel update',
    { action: 'drained', principal: 'bob', holdMs: 14_400_000, detail: 'kernel update' },
  ],
  [
    'x stopped its heartbeats; s0 lost its last instance',
    { at: 999, effects: effects.slice(2, 3) },
  ],
  [
    'x stopped its heartbeats; s0 lost its last instance 60 s earlier',
    { at: 60_900, effects: effects.slice(2, 3) },
  ],
  [
    'x stopped its heartbeats; s0 lost its last instance 1 s later; s3 lost 2 instances',
    { at: -1_000, effects: effects.filter(({ up }) => up % 3 === 0) },
  ],
  [
    'x stopped its heartbeats; s lost 1 instance 31 s later',
    { effects: [{ env: 'e', service: 's', count: 1, up: 1, at: 31_000 }] },
  ],
  ['x drained for 90 min', { action: 'drained', holdMs: 5_400_000 }],
  ['x drained for 20 s', { action: 'drained', holdMs: 20_000 }],
  [
    'x no longer drained; ended by bob; 2 instances of s3 undrained',
    { action: 'undrained', principal: 'bob', effects: effects.slice(0, 1) },
  ],
  [
    '12 machines stopped their heartbeats; s0 lost its last instance; s1 lost 2 instances; s2 lost 2 instances; 1 more service affected',
    { names: 12, effects },
  ],
  ["x out of this node's reach: why", { action: 'unreachable', detail: 'why' }],
  [
    'x no longer drained; 2 instances of s0 undrained, but none was up',
    { action: 'undrained', effects: effects.slice(2, 3) },
  ],
  ['x resumed its heartbeats', { action: 'returned' }],
  [
    'x ann made edits that the history lacks; 2 times',
    { kind: 'resource', resources: PURGED, repeats: 2 },
  ],
  ['x written 7 times, and now deleted', { kind: 'key', action: 'deleted', count: 7 }],
  [
    'x 2 instances resumed their heartbeats',
    { kind: 'instance', action: 'returned', count: 2, up: 0 },
  ],
  ['x deployed 2 in place of 1', { ...DEPLOYED, count: 9, total: 3 }],
  [
    'x deployed 2 in place of 1; 2 of 2 instances; 3 old instances removed; 1 up',
    { ...DEPLOYED, count: 2, running: 2, removed: 3, total: 2, up: 1 },
  ],
  [
    'x deployed 2 in place of 1; 1 of 2 instances',
    { ...DEPLOYED, running: 1, removed: 1, total: 2, up: 2 },
  ],
  [
    'x 1 instance registered with version 2; 2 deregistrations of another version meanwhile',
    { ...DEPLOYED, action: 'registered', replaced: 2 },
  ],
  [
    'x 2 instances restarted; 1 up',
    { kind: 'deployment', action: 'restarted', count: 2, total: 3, up: 1 },
  ],
  ['x 1 instance up again; this ended an outage', { ...RECOVERED, up: 1, endedOutage: true }],
  [
    'x 1 instance up again; no instance was up for a time',
    { ...RECOVERED, up: 1, hadOutage: true },
  ],
  ['x 1 instance up again; 2 outages', { ...RECOVERED, up: 1, hadOutage: true, outages: 2 }],
  [
    'x 1 instance up again; 2 outages; no instance is up',
    { ...RECOVERED, up: 0, hadOutage: true, outages: 2 },
  ],
  ['x 1 instance registered', { kind: 'deployment', action: 'registered' }],
])('%s', ([text, fields]) => {
  const row = { ...ROW, ...fields }
  expect(`${changeSubject(row)} ${changeSentence(row)}`).toBe(text)
})

test('the start of a row is shown if it took a second or more', () => {
  expect([1_999, 2_000].map((at) => hasDuration({ at, firstAt: 1_000 }))).toEqual([false, true])
})
