import { describe, expect, test } from 'vitest'
import type { Properties, Resource } from '../../../catalog/index.ts'
import { judge, machineStateOf, writtenBy, type Sight, type PresenceVerdict } from './judgement.ts'

const WALL_MS = 1_700_000_000_000
const WALL_S = WALL_MS / 1_000
const MINUTE_MS = 60_000
const SETTINGS = { deadAfterMs: 10 * MINUTE_MS, removeAfterMs: undefined, wallMs: WALL_MS }

const present: Sight = { kind: 'present' }
const held: Sight = { kind: 'held' }
const absentFor = (forMs: number): Sight => ({ kind: 'absent', forMs })
const gone = absentFor(10 * MINUTE_MS)

function rows(...all: readonly Properties[]): Resource[] {
  return all.map((properties, at) => ({
    id: `id${at}`,
    ns: `ns${at}`,
    type: 'machine',
    properties: { hostname: 'h', ...properties },
    revision: at + 1,
  }))
}

const online = { status: 'online' }
const dead = { status: 'dead' }
const offline = { status: 'offline' }

describe('decides for one resource', () => {
  test.each<[string, Properties, Sight, PresenceVerdict]>([
    ['online and present', online, present, 'keep'],
    ['online and just disappeared', online, absentFor(0), 'keep'],
    ['online and in its grace period', online, absentFor(-1), 'keep'],
    ['online and absent for almost long enough', online, absentFor(10 * MINUTE_MS - 1), 'keep'],
    ['online and absent for long enough', online, gone, 'die'],
    ['online and held by protection', online, held, 'keep'],
    ['dead and still absent', dead, gone, 'keep'],
    ['dead and held by protection', dead, held, 'keep'],
    ['dead and present again', dead, present, 'revive'],
    ['without a status, present', {}, present, 'revive'],
    ['with an empty status, present', { status: '' }, present, 'revive'],
    ['without a status, absent: it was never reported as online', {}, gone, 'keep'],
    ['offline and present', offline, present, 'keep'],
    ['offline and absent', offline, gone, 'keep'],
    ['with an unknown status, present', { status: 'racked' }, present, 'keep'],
    ['with an unknown status, absent', { status: 'racked' }, gone, 'keep'],
  ])('%s', (...[, properties, sight, verdict]) => {
    expect(judge(machineStateOf(rows(properties)), sight, SETTINGS)).toBe(verdict)
  })
})

describe('an operator’s offline status', () => {
  test.each<[string, string | undefined, PresenceVerdict]>([
    ['remains without a sleep', undefined, 'keep'],
    ['ends at its sleep', String(WALL_S), 'wake'],
    ['ends after its sleep', String(WALL_S - 86_400), 'wake'],
    ['does not end before its sleep', String(WALL_S + 1), 'keep'],
    ['remains if sleep is 0', '0', 'keep'],
    ['remains if sleep is empty', '', 'keep'],
    ['remains if sleep is not a number', 'tomorrow', 'keep'],
  ])('%s', (_what, sleep, verdict) => {
    const state = machineStateOf(rows({ ...offline, ...(sleep !== undefined && { sleep }) }))
    for (const sight of [present, held, gone]) expect(judge(state, sight, SETTINGS)).toBe(verdict)
  })

  test('of one resource applies to the machine, until its latest sleep', () => {
    const past = String(WALL_S - 1)
    const future = String(WALL_S + 1)
    const verdictOf = (...all: Properties[]) => judge(machineStateOf(rows(...all)), gone, SETTINGS)
    expect(verdictOf(online, offline)).toBe('keep')
    expect(verdictOf({ ...offline, sleep: past }, { ...offline, sleep: future })).toBe('keep')
    expect(verdictOf({ ...offline, sleep: past }, offline)).toBe('keep')
    expect(verdictOf({ ...offline, sleep: past }, { ...dead, sleep: future })).toBe('wake')
  })
})

describe('several resources of a machine', () => {
  test('get the same status again', () => {
    const state = machineStateOf(rows(online, dead, {}))
    expect(state).toMatchObject({ status: 'mixed', revision: 3 })
    expect(judge(state, present, SETTINGS)).toBe('revive')
    expect(judge(state, gone, SETTINGS)).toBe('die')
  })

  test('are not changed if one of them has an unknown status', () => {
    expect(judge(machineStateOf(rows(online, { status: 'racked' })), gone, SETTINGS)).toBe('keep')
  })
})

describe('removal', () => {
  const settings = { ...SETTINGS, removeAfterMs: 60 * MINUTE_MS }
  const diedBefore = (ms: number) => ({ ...dead, deadSince: String((WALL_MS - ms) / 1_000) })

  test.each<[string, Properties, Sight, PresenceVerdict]>([
    ['dead for long enough', diedBefore(60 * MINUTE_MS), gone, 'remove'],
    ['not dead for long enough', diedBefore(59 * MINUTE_MS), gone, 'keep'],
    [
      'dead for long enough, but absent only briefly for this node',
      diedBefore(1e9),
      absentFor(1),
      'keep',
    ],
    ['dead for long enough, but present', diedBefore(1e9), present, 'revive'],
    ['dead for long enough, but held by protection', diedBefore(1e9), held, 'keep'],
    ['dead for an unknown time', dead, absentFor(69 * MINUTE_MS), 'keep'],
    [
      'dead for an unknown time, but absent for long enough',
      dead,
      absentFor(70 * MINUTE_MS),
      'remove',
    ],
    ['offline for long enough', { ...diedBefore(1e9), ...offline }, gone, 'keep'],
  ])('%s', (...[, properties, sight, verdict]) => {
    expect(judge(machineStateOf(rows(properties)), sight, settings)).toBe(verdict)
  })

  test('never happens by default', () => {
    const state = machineStateOf(rows(diedBefore(1e10)))
    expect(judge(state, absentFor(1e10), SETTINGS)).toBe('keep')
  })
})

test('each decision sets its properties and removes outdated ones', () => {
  expect(writtenBy('die', WALL_MS + 999)).toEqual({ status: 'dead', deadSince: String(WALL_S) })
  expect(writtenBy('revive', WALL_MS)).toEqual({ status: 'online', deadSince: null })
  expect(writtenBy('wake', WALL_MS)).toEqual({ status: 'online', deadSince: null, sleep: null })
})
