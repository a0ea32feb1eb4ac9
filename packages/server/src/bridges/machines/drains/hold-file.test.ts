import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLog, start } from '@rollcall/runtime'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { effectiveStatus } from '../../../instances/index.ts'
import { setUpPlanes, type PlanesHarness } from '../../../testing/planes-harness.ts'
import { HoldFile } from './hold-file.ts'
import { markOf } from './holds.ts'

const fileOf = ({ planes: { catalog, machineInstances }, clock }: PlanesHarness, folder: string) =>
  new HoldFile({ catalog, holds: machineInstances.holds, clock, folder, log: silentLog })

/** Returns the status that a node without a catalog gives to a new instance on `pay-1`. */
async function statusWithoutCatalog(folder: string) {
  await using t = await setUpPlanes({
    catalogOf: async ({ engine, another }) => {
      engine.cutOff()
      return (await another('n2')).catalog
    },
  })
  await fileOf(t, folder).save()
  const ref = { env: 'default', service: 'pay', id: 'a' }
  const { instance } = t.plane.register({ ref, facts: { addresses: [], hostname: 'pay-1' } })
  return effectiveStatus(instance.record)
}

test('a node that starts without the catalog applies the holds that it last knew', async () => {
  await using folder = await temporaryFolder()
  await using t = await setUpPlanes()
  const { log } = t.planes.machineInstances
  const file = fileOf(t, folder.path)
  await log.begin('pay-2', { holdMs: 60_000 })
  await file.save()
  await log.end('pay-2')
  await log.begin('pay-1', { holdMs: 60_000 })
  await file.save()

  expect(await statusWithoutCatalog(folder.path)).toBe('out_of_service')
  expect(await statusWithoutCatalog(folder.path)).toBe('out_of_service')
  await log.end('pay-1')
  await log.begin('pay-3')
  await file.save()
  expect(readdirSync(folder.path)).toEqual([])
})

test('the file keeps the holds of one principal apart', async () => {
  await using folder = await temporaryFolder()
  await using t = await setUpPlanes()
  const { log } = t.planes.machineInstances
  await log.begin('pay-1', { holdMs: 60_000, reason: 'disk' })
  await log.begin('pay-1', { holdMs: -1, reason: 'kernel' })
  await fileOf(t, folder.path).save()

  expect(await statusWithoutCatalog(folder.path)).toBe('out_of_service')
})

test.each(['[{"name', '{}', '[null,{"machine":"pay-1"}]'])(
  'the file %s has no hold',
  async (text) => {
    await using folder = await temporaryFolder()
    writeFileSync(join(folder.path, 'holds.json'), text)

    expect(await statusWithoutCatalog(folder.path)).toBe('up')
  },
)

test('a node reverts what it has drained with a hold that was undone while it was down', async () => {
  await using folder = await temporaryFolder()
  await using before = await setUpPlanes()
  await before.planes.machineInstances.log.begin('pay-1', { holdMs: 60_000 })
  await fileOf(before, folder.path).save()
  const [hold] = before.planes.catalog.drainedMachines.records.all()
  await using t = await setUpPlanes()
  const ref = { env: 'default', service: 'pay', id: 'a' }
  t.plane.register({ ref, facts: { addresses: [], hostname: 'pay-1' } })
  t.plane.set(ref, { machineDrain: markOf(hold ?? expect.unreachable()) })
  const statusAfterReview = async () => {
    await t.planes.machineInstances.keeper.review()
    return effectiveStatus(t.plane.instance(ref).instance.record)
  }

  expect(await statusAfterReview()).toBe('out_of_service')
  fileOf(t, folder.path)
  expect(await statusAfterReview()).toBe('up')
  expect(t.planes.machineInstances.holds.undone()).toEqual([])
})

test('the running file follows a change of one of several holds', async () => {
  await using folder = await temporaryFolder()
  await using t = await setUpPlanes()
  const { log } = t.planes.machineInstances
  const file = fileOf(t, folder.path)
  for (const name of ['pay-1', 'pay-2']) await log.begin(name, { holdMs: 60_000 })
  await file.save()
  const running = start(file)

  await log.begin('pay-2', { holdMs: 777_000 })
  await running[Symbol.asyncDispose]()

  expect(readFileSync(join(folder.path, 'holds.json'), 'utf8')).toContain(
    `${Math.floor(t.clock.wallMs()) + 777_000}`,
  )
})

test('a folder that cannot be written gives a warning, and the next change is saved', async () => {
  await using parent = await temporaryFolder()
  await using t = await setUpPlanes()
  const { catalog, machineInstances } = t.planes
  const folder = join(parent.path, 'data')
  writeFileSync(folder, '')
  const warn = vi.fn<typeof silentLog.warn>()
  const log = { ...silentLog, warn }
  const file = new HoldFile({ catalog, holds: machineInstances.holds, clock: t.clock, folder, log })
  await machineInstances.log.begin('pay-1', { holdMs: 60_000 })

  await start(file)[Symbol.asyncDispose]()
  expect(warn.mock.calls).toMatchObject([
    [{ path: join(folder, 'holds.json') }, 'cannot save the holds of machines'],
  ])

  rmSync(folder)
  mkdirSync(folder)
  await file.save()
  expect(readdirSync(folder)).toEqual(['holds.json'])
})

test('unchanged holds are not written again', async () => {
  await using folder = await temporaryFolder()
  await using t = await setUpPlanes()
  const file = fileOf(t, folder.path)
  await file.save()
  await t.planes.machineInstances.log.begin('pay-1', { holdMs: 60_000 })
  await file.save()
  rmSync(join(folder.path, 'holds.json'))

  await file.save()

  expect(readdirSync(folder.path)).toEqual([])
})
