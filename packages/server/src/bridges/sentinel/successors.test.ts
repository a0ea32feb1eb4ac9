import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { recordingLog, setUpPlane } from '../../testing/index.ts'
import { beat, createDelivery, createDirectory } from '../../testing/protocols/sentinel-harness.ts'

const MACHINE = { ip: '127.0.0.1', port: 8719 }
const ID = '127.0.0.1:8719'
const STOPPED = 'no heartbeats arrive from it'

/** The delivery does not run, so nothing calls the address. `shop` has stored rules. */
async function setUp() {
  const { plane: instances, clock } = setUpPlane()
  const harness = await setUpCatalog({ clock })
  const { catalog } = harness
  const { log, lines } = recordingLog()
  const directory = createDirectory({ instances, catalog, clock, log })
  const { machines } = createDelivery({ instances, catalog, clock, directory })
  const running = [start(instances), start(directory)]
  await catalog.sentinelRules.put({ app: 'shop', kind: 'flow' }, [{ resource: 'a', count: 1 }])
  return {
    lines,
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

test('a node warns once if another application has the address of a silent machine', async () => {
  await using t = await setUp()
  await t.pass(70, 'shop')
  await t.pass(20, 'cart')
  expect(t.lines).toEqual([])
  await t.pass(20, 'cart')
  expect([t.live(), t.lines.length]).toEqual([['cart', 'shop'], 1])
  await t.pass(70, 'cart')
  expect(await t.reasonOf('shop')).toBe(`${STOPPED}, and another application has taken its address`)
  expect(t.lines).toEqual([expect.stringMatching(/^warn: another application has taken/)])
  expect(t.lines[0]).toContain(JSON.stringify({ app: 'shop', machine: ID, successor: 'cart' }))

  await t.pass(580, 'cart')
  expect(await t.reasonOf('shop')).toBe(STOPPED)
  await t.pass(10, 'cart', 'shop')
  expect(t.live()).toEqual(['cart', 'shop'])
})

test('a replaced machine without stored rules ends without a warning', async () => {
  await using t = await setUp()
  await t.pass(20, 'cart')
  await t.pass(70, 'shop')
  expect([t.live(), t.lines]).toEqual([['shop'], []])
})

test('applications that share an address stay, and one that stops later has its whole ttl', async () => {
  await using t = await setUp()
  await t.pass(70, 'shop')
  await t.pass(70, 'shop', 'cart')
  await t.pass(45, 'cart')
  expect(t.live()).toEqual(['cart', 'shop'])
  await t.pass(20, 'cart')
  expect([await t.reasonOf('shop'), t.lines]).toEqual([STOPPED, []])
})

test('a client with a long interval stays beside a newer one, from its first heartbeat on', async () => {
  await using t = await setUp()
  for (const newcomer of ['cart', 'pay']) {
    await t.pass(5, 'shop')
    await t.pass(42, newcomer)
    expect(t.live()).toContain('shop')
  }
  expect(t.lines).toEqual([])
})
