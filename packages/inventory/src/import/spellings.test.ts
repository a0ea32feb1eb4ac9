import { expect, test } from 'vitest'
import { spellingNotes } from './spellings.ts'

type Properties = Record<string, string>

function notesOn(stored: Properties[], row: Properties, mayChange = true) {
  const file = { columns: Object.keys(row), rows: [{ number: 2, properties: row }] }
  return spellingNotes(
    stored.map((properties) => ({ properties })),
    file,
    mayChange,
  )
}

test.each([
  [true, '1 stored machine'],
  [false, '2 stored machines'],
])('with mayChange %s, a row with ip leaves %s with only IP', (mayChange, count) => {
  const stored = [
    { hostname: 'a', IP: '10.0.0.1' },
    { hostname: 'b', IP: '10.0.0.2' },
    { hostname: 'c', IP: '10.0.0.3', ip: '10.0.0.3' },
    { hostname: 'd' },
  ]

  expect(notesOn(stored, { hostname: 'b', ip: '10.0.0.2' }, mayChange)).toEqual([
    expect.stringMatching(`"IP" of ${count} .* --update --map IP=ip\\.$`),
  ])
})

test.each<[Properties[], Properties, string | undefined]>([
  [[{ IP: '10.0.0.1', ip: '10.0.0.1' }], { IP: '10.0.0.2' }, '--map IP=ip, now and in later'],
  [[], { IP: '10.0.0.2', ip: '10.0.0.1' }, undefined],
  [[], { Status: 'Offline' }, '--map Status=status'],
  [[], { Status: 'active' }, undefined],
  [[], { Status: 'offline', status: 'offline' }, undefined],
  [[{ Status: 'active' }], { status: 'dead' }, '--map status=Status'],
  [[{ Status: 'active' }], { rack: 'r1' }, undefined],
  [[{ status: 'online' }], { status: 'offline' }, undefined],
])('over the machines %j, the row %j gets the advice %s', (stored, row, advice) => {
  expect(notesOn(stored, row)).toEqual(advice ? [expect.stringContaining(advice)] : [])
})
