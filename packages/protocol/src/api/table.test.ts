import { expect, test } from 'vitest'
import { ROUTES } from './table.ts'

test('each route declares the parameters of its path, and its example has a value for each', () => {
  for (const [line, { params = {}, rest, example }] of ROUTES) {
    const names = [...line.matchAll(/\{(\w+)\}/g)].map(([, name]) => name)
    expect([line, Object.keys(params)]).toEqual([line, names])
    expect([line, Object.keys(example?.path ?? {})]).toEqual([line, expect.arrayContaining(names)])
    expect([line, rest]).toEqual([line, rest && names.at(-1)])
  }
})

test('no two routes have the same id', () => {
  expect(new Set([...ROUTES.values()].map(({ id }) => id)).size).toBe(ROUTES.size)
})
