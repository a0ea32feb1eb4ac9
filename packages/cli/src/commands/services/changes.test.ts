import type { ChangeList, ChangeQuery, ChangeRow } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { cellsOf, readRows } from './changes.ts'

const rowOf = (id: string): ChangeRow => ({
  id,
  at: 90_000,
  firstAt: 0,
  kind: 'key',
  action: 'changed',
  name: 'a',
  count: 9,
})

test.for([
  [2, ['2', '3'], '3'],
  [9, ['1', '2', '3'], null],
] as const)(
  'reads up to %i rows past an empty page, with the gaps of all pages',
  async ([limit, ids, next]) => {
    const pages = [['3'], [], ['2'], ['1']]
    const read = ({ cursor = '0' }: ChangeQuery): Promise<ChangeList> => {
      const at = Number(cursor)
      const changes = pages[at]?.map(rowOf) ?? []
      const gaps = at < 2 ? ['gap'] : []
      return Promise.resolve({
        changes,
        next: at < 3 ? String(at + 1) : null,
        since: 0,
        sources: [],
        gaps,
        node: 'n1',
        env: 'prod',
      })
    }

    expect(await readRows(read, limit)).toMatchObject({
      changes: ids.map(rowOf),
      next,
      gaps: ['gap'],
    })
  },
)

test('a long action says when it began', () => {
  expect(cellsOf(rowOf('1'), 'prod')[2]).toMatch(
    /^written 9 times \(first event at \d\d:\d\d:00\)$/,
  )
})

test('names the env of a service outside the default env, also as the effect of a machine', () => {
  const row = { ...rowOf('1'), firstAt: 90_000, count: 1, action: 'silent' } as const
  const subjectIn = (env: string) => cellsOf({ ...row, kind: 'instance', env }, 'prod')[1]
  const effects = ['prod', 'test'].map((env) => ({
    env,
    service: 'web',
    count: 1,
    up: 0,
    at: row.at,
  }))

  expect(['prod', 'test'].map(subjectIn)).toEqual(['a', 'a in test'])
  expect(cellsOf({ ...row, kind: 'machine', effects }, 'prod')[2]).toBe(
    'stopped its heartbeats; web lost its last instance; web in test lost its last instance',
  )
})
