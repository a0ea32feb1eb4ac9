import { start } from '@rollcall/runtime'
import { secondOf } from '@rollcall/sentinel'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../../testing/index.ts'
import {
  createDirectory,
  createTraffic,
  openMachine,
} from '../../../testing/protocols/sentinel-harness.ts'

test('names a stopped machine that no node had read, until the window has passed it', async () => {
  const { plane: instances, clock } = setUpPlane()
  await using store = await setUpCatalog({ clock })
  const directory = createDirectory({ instances, catalog: store.catalog, clock })
  await using _plane = start(instances)
  await using _directory = start(directory)
  await using machine = await openMachine(directory)
  machine.now = () => clock.wallMs()
  machine.seconds = [{ at: secondOf(clock.wallMs()) - 5_000, resource: '/pay', passed: 7 }]
  const watching = createTraffic(directory, clock)
  const read = (traffic = createTraffic(directory, clock)) => traffic.metrics('shop', { limit: 9 })

  for (let round = 0; round < 4; round += 1) {
    expect(await read(watching)).not.toHaveProperty('stopped')
    await clock.advance(20_000)
  }
  const whole = await read(watching)
  expect([whole.total, whole.machines, whole.stopped]).toEqual([1, 0, undefined])
  expect(await read()).toMatchObject({ total: 0, missing: [], stopped: [machine.id] })
  await clock.advance(210_000)
  expect(await read()).toHaveProperty('stopped')
  await clock.advance(30_000)
  expect(await read()).not.toHaveProperty('stopped')
})
