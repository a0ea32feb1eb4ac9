import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Kept } from '../kept.ts'
import { VIEWED_APPS } from './share.ts'

test('a full node forgets the view that was asked for longest ago', () => {
  const apps = new Kept<{ size: number }>(new FakeClock(), VIEWED_APPS)
  for (let app = 0; app < 1_000; app += 1) apps.use(`${app}`, () => ({ size: 1 }))
  for (const app of ['1', 'new', 'newer']) apps.use(app, () => ({ size: 1 }))
  expect(['1', '2', 'new'].map((app) => apps.get(app)?.size)).toEqual([1, undefined, 1])
  expect(apps.size).toBe(1_000)
})
