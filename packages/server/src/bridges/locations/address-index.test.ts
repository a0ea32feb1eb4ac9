import { expect, test, vi } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { AddressIndex, ipsOf } from './address-index.ts'

function setUp() {
  const it = setUpPlane({ limits: { tombstonesMax: 1 } })
  return { ...it, index: new AddressIndex(it.plane, it.clock, ipsOf) }
}

test('forgets the address of an instance that returns after its tombstone was dropped', async () => {
  const it = setUp()
  for (const id of ['a', 'b']) it.register({ id })
  expect(await it.index.servicesAt('10.0.0.1')).toHaveLength(1)

  for (const id of ['a', 'b']) it.plane.cancel(it.ref({ id }))
  it.register({}, { addresses: ['http://10.0.0.2:80'] })

  expect(await it.index.servicesAt('10.0.0.1')).toEqual([])
  expect(await it.index.servicesAt('10.0.0.2')).toHaveLength(1)
})

test('catches up by itself when many services have changed', async () => {
  const it = setUp()
  const subscribeAll = vi.spyOn(it.plane, 'subscribeAll')
  await it.index.current()
  const current = vi.spyOn(it.index, 'current').mockResolvedValue(() => [])
  it.register()
  const [[listener] = [], entry] = [subscribeAll.mock.lastCall, it.entry()]
  const change = (at: number) => entry && listener?.({ env: 'default', service: `s${at}` }, entry)

  for (let at = 2; at < 5_000; at += 1) change(at)
  expect(current).not.toHaveBeenCalled()
  change(5_000)
  expect(current).toHaveBeenCalledOnce()
})
