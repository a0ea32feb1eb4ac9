import { expect, test } from 'vitest'
import { instanceOf } from '@rollcall/runtime/testing'
import { WatchedInstances } from './missing-instances.ts'

const [a, b, other] = [{ id: 'a' }, { id: 'b' }, { id: 'a', service: 'billing' }].map(instanceOf)
const list = (...instances: (typeof a)[]) =>
  ({ service: 'orders', env: 'prod', revision: 1, token: 't', instances }) as never

test('an incomplete list does not remove instances of an earlier watch', () => {
  const watched = new WatchedInstances([a, b, other] as never)
  watched.connected(false)
  expect(watched.snapshot(list(a)).instances).toEqual([a, b])
  expect(watched.isPatched).toBe(true)
})

test('a complete list does', () => {
  const watched = new WatchedInstances([a, b] as never)
  watched.connected(true)
  expect(watched.snapshot(list(a)).instances).toEqual([a])
})
