import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../testing/index.ts'
import { beat, createDelivery, createDirectory } from '../../testing/protocols/sentinel-harness.ts'

const MACHINE = { ip: '127.0.0.1', port: 8719 }
const STOPPED = 'no heartbeats arrive from it'

/** The delivery does not run, so nothing calls the address. */
async function setUp() {
  const { plane: instances, clock } = setUpPlane()
  const harness = await setUpCatalog({ clock })
  const { catalog } = harness
  const directory = createDirectory({ instances, catalog, clock })
  const { machines } = createDelivery({ instances, catalog, clock, directory })
  const running = [start(instances), start(directory)]
  return {
    /** Passes time while these applications send a heartbeat every 10 s. */
    async pass(seconds: number, ...apps: readonly string[]) {
      for (let left = seconds; left > 0; left -= 10) {
        for (const app of apps) beat(directory, MACHINE, app)
        await clock.advance(1_000 * Math.min(left, 10))
      }
    },
    live: () => Array.from(directory.live(), ({ app }) => app).sort(),
    reasonOf: async (app: string) => (await machines.show(app)).machines[0]?.reason,
    async [Symbol.asyncDispose]() {
      for (const part of [...running.toReversed(), harness]) await part[Symbol.asyncDispose]()
    },
  }
}

test('an unhealthy machine is shown as replaced for ten minutes', async () => {
  await using t = await setUp()
  await t.pass(70, 'shop')
  await t.pass(110, 'cart')
  expect(await t.reasonOf('shop')).toBe(`${STOPPED}, and another application has taken its address`)
  await t.pass(580, 'cart')
  expect(await t.reasonOf('shop')).toBe(STOPPED)
  await t.pass(10, 'cart', 'shop')
  expect(t.live()).toEqual(['cart', 'shop'])
})

test('applications that share an address stay, and one that stops later has its whole ttl', async () => {
  await using t = await setUp()
  await t.pass(70, 'shop')
  await t.pass(70, 'shop', 'cart')
  await t.pass(45, 'cart')
  expect(t.live()).toEqual(['cart', 'shop'])
  await t.pass(20, 'cart')
  expect(await t.reasonOf('shop')).toBe(STOPPED)
})
