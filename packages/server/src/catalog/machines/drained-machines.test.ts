import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { encodeJson } from '../engine/json-value.ts'
import { machineDrainKey } from './drain-keys.ts'
import type { MachineDrainTable } from './drain-table.ts'
import { DRAINED_MACHINES_MAX } from './drained-machines.ts'

const RECORD = { name: 'pay-1', addresses: ['10.0.0.1'], sinceMs: 1 }
const PLACE = { machine: 'pay/1', owner: 'ops' }

test('concurrent changes at two nodes both apply', async () => {
  await using t = await setUpCatalog()
  const first = t.catalog.drainedMachines
  const second = (await t.another('n2')).catalog.drainedMachines

  await Promise.all([
    first.update(PLACE, (before) => ({ ...RECORD, ...before, reason: 'kernel' })),
    second.update(PLACE, (before) => ({ ...RECORD, ...before, holdUntilMs: 9 })),
  ])

  const both = [{ ...PLACE, reason: 'kernel', holdUntilMs: 9 }]
  expect([...second.records.of(PLACE.machine)]).toMatchObject(both)
  expect([...second.records.withAddress('10.0.0.1')]).toMatchObject(both)
  expect(second.records.holdCount).toBe(1)
  await second.update(PLACE, () => undefined)
  expect([second.records.holdCount, ...second.records.withAddress('10.0.0.1')]).toEqual([0])
})

test('a principal can drain a whole fleet, and its limit leaves the others alone', async () => {
  await using t = await setUpCatalog()
  const drains = t.catalog.drainedMachines
  const table = drains.records as MachineDrainTable
  for (let n = 1; n < DRAINED_MACHINES_MAX; n += 1) {
    const value = encodeJson(RECORD)
    const key = machineDrainKey({ machine: `m${n}`, owner: 'ops' })
    table.put({ key, value, modRevision: 1 })
  }
  const add = (machine: string, owner: string) => drains.update({ machine, owner }, () => RECORD)

  await add('last', 'ops')

  await expect(add('more', 'ops')).rejects.toMatchObject({ code: 'limit_exceeded' })
  await expect(add('last', 'ops')).resolves.toBeUndefined()
  await expect(add('more', 'pay')).resolves.toBeUndefined()
})

test('copies count until the node has a view, and invalid ones never', async () => {
  await using t = await setUpCatalog()
  t.engine.cutOff()
  const drains = (await t.another('n2')).catalog.drainedMachines

  const valid = drains.assume([null, RECORD, PLACE, { ...RECORD, ...PLACE, owner: 'pay' }])

  expect([...valid]).toMatchObject([{ ...RECORD, owner: 'pay' }])
  expect([...drains.records.of(PLACE.machine)]).toHaveLength(1)
  expect([...drains.records.of('other')]).toEqual([])
  expect(drains.records.holdCount).toBe(0)
})

test('the end of a drain that has no record writes nothing', async () => {
  await using t = await setUpCatalog()
  t.engine.breakWrites('The disk is full.')

  await expect(t.catalog.drainedMachines.update(PLACE, () => undefined)).resolves.toBeUndefined()
})
