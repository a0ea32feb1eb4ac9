import { expect, test } from 'vitest'
import { rowOfStat, rowsOfPs } from './process-table.ts'

const stat = (name: string, state: string, threads: number) =>
  `41 (${name}) ${state} 7 8 9 0 -1 0 0 0 0 0 0 0 0 0 20 0 ${threads} 0 555 0 0 0 0 0 0 0 0 0 0 6 0\n`

test('reads a process whose name looks like other fields', () => {
  expect(rowOfStat(stat('a) Z 1\n(b', 'S', 1))).toEqual({
    pid: 41,
    key: '41@555',
    name: 'a) Z 1\n(b',
    parent: 7,
    group: 8,
    session: 9,
    ignored: 6,
  })
})

test('a zombie has ended, unless other threads of it run', () => {
  expect([rowOfStat(''), rowOfStat(stat('a', 'Z', 1))]).toEqual([undefined, undefined])
  expect(rowOfStat(stat('a', 'Z', 3))).toMatchObject({ pid: 41 })
})

test('reads the output of ps, without zombies', () => {
  const text =
    '    1     0     1 Ss   /sbin/launchd\n12345     1   300 Z+   (sh)\n  310     1   300 R+   my app\n'
  expect(rowsOfPs(text)).toMatchObject([
    { pid: 1, parent: 0, session: 1 },
    { pid: 310, parent: 1, group: 300, session: 300, name: 'my app' },
  ])
})
