import { expect, test } from 'vitest'
import type { Properties } from './plan.ts'
import { changesOf, MACHINE, propertyOf, withChanges } from './properties.ts'

const MACHINES = { type: MACHINE, columns: ['status', 'deadSince', 'sleep'] }

test('an import changes only the properties for which its file has columns', () => {
  const stored = { rack: 'r1', note: 'old', owner: 'ann' }

  const changes = changesOf(
    stored,
    { properties: { rack: 'r2' } },
    { type: 'switch', columns: ['rack', 'note'] },
  )

  expect(changes).toEqual({ rack: { from: 'r1', to: 'r2' }, note: { from: 'old', to: null } })
  expect(withChanges(stored, changes)).toEqual({ rack: 'r2', owner: 'ann' })
})

test('an empty value equals an absent value', () => {
  expect(
    changesOf({ note: '' }, { properties: {} }, { type: 'switch', columns: ['note'] }),
  ).toBeUndefined()
})

test('an inherited name is not a property', () => {
  expect(propertyOf({}, 'constructor')).toBeUndefined()
})

test.each<Properties>([{}, { status: 'dead', deadSince: '1' }, { status: 'offline', sleep: '1' }])(
  'the row %j leaves a machine online, but changes a resource of another type',
  (row) => {
    expect(changesOf({ status: 'online' }, { properties: row }, MACHINES)).toBeUndefined()
    expect(
      changesOf({ status: 'online' }, { properties: row }, { ...MACHINES, type: 'switch' }),
    ).toHaveProperty('status')
  },
)

test.each([
  ['online', 'offline'],
  ['offline', 'online'],
])('a file can take a machine from %s to %s', (from, to) => {
  expect(changesOf({ status: from }, { properties: { status: to } }, MACHINES)).toEqual({
    status: { from, to },
  })
})

test('a row with its own columns leaves the other columns of the file alone', () => {
  const row = { properties: {}, columns: ['groups'] }
  const file = { type: 'machine', columns: ['groups', 'ip'] }

  expect(changesOf({ groups: 'web', ip: '10.0.0.1' }, row, file)).toEqual({
    groups: { from: 'web', to: null },
  })
})
