import { expect, test, vi } from 'vitest'
import { RegistryError } from '@rollcall/protocol'
import { reachOf } from './resource-rows.ts'
import { linesOf, setUpRecording, type RecordingNode } from './testing/set-up.ts'

const type = 'machine'

async function setUp() {
  const t: RecordingNode = await setUpRecording()
  const { namespaces, resources } = t.planes.catalog
  const pass = (ms: number) => Promise.all([t.clock.advance(ms), t.catalog.clock.advance(ms)])
  for (const ns of ['pay', 'shop']) {
    await namespaces.create('', { name: ns, kind: 'leaf' })
    await resources.add({ type, ns }, { id: `id-${ns}`, properties: { hostname: `${ns}_1` } })
  }
  await pass(1)
  let stamps = 0
  const stamp = async (ns: string, principal: string, times = 1): Promise<void> => {
    for (let at = 0; at < times; at += 1) {
      const properties = { seen: String((stamps += 1)) }
      await resources.merge({ type, ns, id: `id-${ns}` }, properties, { principal })
      await pass(1)
    }
  }
  return { ...t, pass, stamp, since: t.clock.wallMs() }
}

test('the changes of a job are one row, and hide neither other edits nor older rows', async () => {
  await using t = await setUp()
  const { since } = t
  t.register({}, { hostname: 'PAY-1' })
  await t.pass(1)
  await t.stamp('pay', 'job', 200)
  await t.stamp('pay', 'ann')
  await t.stamp('shop', 'job', 2)
  await t.stamp('pay', 'job', 200)

  const ofPay = ['web a registered', 'pay_1 ann changed 1 machine']
  const job = 'pay job changed 1 machine; 400 times'
  const ofShop = ['shop_1 job changed 1 machine', 'shop_1 job changed 1 machine']
  expect(await t.told({ since })).toEqual([...ofPay, ...ofShop, job])
  expect(await t.told({ since, service: 'web' })).toEqual([...ofPay, job])
  expect(await t.told({ since, machine: 'pay-1' })).toEqual([...ofPay, job])
  expect(await t.told({ since, person: 'ann' })).toEqual([ofPay[1]])
  expect(await t.told({ since, kind: 'resource', limit: 500 })).toHaveLength(403)
  const { changes } = await t.settled(
    t.as('read namespaces shop').changes.list({ since, limit: 9 }),
  )
  expect(linesOf(changes)).toEqual(ofShop)
})

test('a run needs ten changes, and ends after a pause of ten minutes', async () => {
  await using t = await setUp()
  await t.stamp('pay', 'job', 5)
  await t.pass(599_999)
  await t.stamp('pay', 'job', 5)
  const until = t.clock.wallMs()
  await t.pass(600_000)
  await t.stamp('pay', 'job', 9)
  const list = async (more = {}) =>
    (await t.settled(t.planes.changes.list({ since: t.since, limit: 99, ...more }))).changes

  expect(await list()).toHaveLength(10)
  expect(await list({ until })).toMatchObject([
    { firstAt: t.since, at: until - 1, repeats: 10, resources: { edits: [] } },
  ])
})

test('if the engine does not answer, the rows lack their edits, and the list says so', async () => {
  await using t = await setUp()
  await t.stamp('pay', 'ann')
  using _ = vi
    .spyOn(t.catalog.engine, 'range')
    .mockRejectedValue(new RegistryError('unavailable', 'No majority.'))

  const { changes, gaps } = await t.settled(t.planes.changes.list({ since: t.since, limit: 9 }))

  expect(linesOf(changes)).toEqual(['pay ann changed 1 machine'])
  expect(gaps).toEqual([expect.stringMatching(/^The rows of resources lack their edits/)])
})

test('resources are complete since the latest loss of records', () => {
  const shortened = [{ origin: 'client' as const, since: 9 }]
  expect(reachOf({ reach: { since: 5, shortened } })).toEqual({ completeSince: 9 })
  expect(reachOf({ reach: { since: null, shortened: [] } })).toEqual({})
})
