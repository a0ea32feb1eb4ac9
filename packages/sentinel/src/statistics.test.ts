import { expect, test } from 'vitest'
import { statisticsOf } from './statistics.ts'

test.each(['<html>', '{}', '[null]', '[{"resource": 1}]'])('%s is not an answer', (text) => {
  expect(statisticsOf(text)).toBeUndefined()
})

test('an impossible or absent counter is 0', () => {
  const node = { resource: 'a', passQps: 3, threadNum: -1, blockQps: '7', averageRt: 1e300 }
  expect(statisticsOf(JSON.stringify([{ ...node, timestamp: 9 }, node]))).toMatchObject({
    rows: [
      { counters: { passQps: 3, threadNum: 0, blockQps: 0, averageRt: 0, successQps: 0 } },
      { parent: undefined },
    ],
    nowMs: 9,
  })
})

test('a parent is always an earlier row, also if a name between them is too long', () => {
  const nodes = [
    { id: 'a', parentId: 'a', resource: 'root' },
    { id: 'b', parentId: 'a', resource: 'web' },
    { id: 'c', parentId: 'b', resource: 'x'.repeat(1_025) },
    { id: 'd', parentId: 'c', resource: 'db' },
  ]
  const parents = statisticsOf(JSON.stringify(nodes))?.rows.map(({ parent }) => parent)
  expect(parents).toEqual([undefined, 0, 1])
})
