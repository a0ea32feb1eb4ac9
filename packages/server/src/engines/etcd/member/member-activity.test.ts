import { expect, test } from 'vitest'
import { activityOf, describeActivity, type MemberSample } from './member-activity.ts'

const MIB = 1_024 ** 2
const CLOSED = { partialBytes: undefined, log: undefined }
const LOADING = { kind: 'loading' } as const
const copying = (receivedBytes: number) => ({ kind: 'copying', copy: { receivedBytes } }) as const

function at(appliedIndex: number, committedIndex = appliedIndex, messageBytes = MIB): MemberSample {
  return {
    partialBytes: undefined,
    log: { appliedIndex, committedIndex, messageBytes, databaseBytes: 900 },
  }
}

test.for([
  ['opens its database', CLOSED, CLOSED, LOADING],
  ['has just opened its database', CLOSED, at(5), LOADING],
  ['is measured for the first time', undefined, at(5), LOADING],
  ['receives a database', at(0), { ...at(0), partialBytes: 70 }, copying(70)],
  ['indexes a received database', at(0, 9), at(0, 9), LOADING],
  ['is too busy to serve its metrics', at(0), CLOSED, LOADING],
  ['receives entries of the log', at(5), at(6), copying(900)],
  ['receives duplicates of entries', at(5), at(5, 5, 2 * MIB), copying(900)],
  ['receives only heartbeats', at(5), at(5, 5, 1.125 * MIB), undefined],
  ['receives many heartbeats, but never a copy', at(0), at(0, 0, 2 * MIB), undefined],
  ['receives nothing', at(5), at(5), undefined],
] as const)('recognizes a member that %s', ([, before, now, activity]) => {
  expect(activityOf(before, now)).toEqual(activity)
})

test('names the size of the copy if it is known', () => {
  const copy = { receivedBytes: 1.5 * MIB, totalBytes: 118 * MIB }
  expect(describeActivity({ kind: 'copying', copy })).toContain('has 1.5 MiB of about 118.0 MiB;')
  expect(describeActivity(copying(MIB))).toContain('has 1.0 MiB;')
  expect(describeActivity(LOADING)).toContain('is loading its database')
})
