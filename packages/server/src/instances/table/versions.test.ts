import { expect, test } from 'vitest'
import { copyOfVersions, counted, countOfVersion, type Versions } from './versions.ts'

test('a service has a map only while it has several versions', () => {
  const seen = []
  let versions: Versions = ''
  let total = 0
  for (const [sign, version = ''] of '+1 +1 +2 +3 -1 -3 -1 -2 +4'.split(' ')) {
    const by = sign === '+' ? 1 : -1
    versions = counted(versions, { version, by, total })
    total += by
    seen.push(copyOfVersions(versions))
  }

  expect(seen.map((one) => (one instanceof Map ? Object.fromEntries(one) : one))).toEqual([
    '1',
    '1',
    { 1: 2, 2: 1 },
    { 1: 2, 2: 1, 3: 1 },
    { 1: 1, 2: 1, 3: 1 },
    { 1: 1, 2: 1 },
    '2',
    '2',
    '4',
  ])
})

test('a version that no instance has counts as 0', () => {
  const counts = ['1', new Map(Object.entries({ 1: 2, 2: 1 }))].map((versions) =>
    ['1', '3'].map((version) => countOfVersion(versions, version, 3)),
  )

  expect(counts).toEqual([
    [3, 0],
    [2, 0],
  ])
})

test('more than 32 versions are not copied', () => {
  const versionsOf = (length: number) => new Map(Array.from({ length }, (_, at) => [`v${at}`, 1]))

  expect(copyOfVersions(versionsOf(32))).toEqual(versionsOf(32))
  expect(copyOfVersions(versionsOf(33))).toBeUndefined()
})
