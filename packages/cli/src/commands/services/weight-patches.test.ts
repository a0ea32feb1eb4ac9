import { isDeepStrictEqual } from 'node:util'
import type { Instance, PatchBody, WeightChange } from '@rollcall/protocol'
import { FakeClock, instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { sendWeightPatches } from './weight-patches.ts'

/**
 * Patches of the weight reach one node, and patches of the key another. Each node learns of the
 * other's writes after `lagMs`, the latest write wins, and a patch that changes nothing is no write.
 */
async function sendWithLag(lagMs: number, change: WeightChange) {
  const clock = new FakeClock()
  const startMs = clock.monotonicMs()
  const sent: string[] = []
  const warnings: string[] = []
  const writes: { node: string; atMs: number; instance: Instance }[] = []
  const send = async (patch: PatchBody): Promise<Instance> => {
    const atMs = clock.monotonicMs() - startMs
    const node = patch.metadata ? 'key' : 'weight'
    sent.push(`${node}@${atMs}`)
    const latest = writes.findLast((write) => write.node === node || atMs - write.atMs >= lagMs)
    const known = latest?.instance ?? instanceOf({ weight: 1 })
    const instance = { ...known, ...patch } as Instance
    if (!isDeepStrictEqual(instance, known)) writes.push({ node, atMs, instance })
    return instance
  }
  const sending = sendWeightPatches({ send, warn: (text) => warnings.push(text), clock }, change)
  await clock.advance(0)
  await clock.advance(5_000)
  return { instance: await sending, sent: sent.join(' '), warnings }
}

test.for([
  [0, { weight: 2, key: 200 }, 'weight@0 key@0'],
  [10, { weight: 2, key: 200 }, 'weight@0 key@0 weight@250 key@500'],
  [10, { weight: 0.5, key: 50 }, 'weight@0 key@0 weight@250 key@500'],
  [1_000, { weight: 2, key: 200 }, 'weight@0 key@0 weight@250 key@500 weight@1500 key@2500'],
] as const)('with a lag of %i ms, both parts of %j remain', async ([lagMs, change, expected]) => {
  const { instance, sent, warnings } = await sendWithLag(lagMs, change)
  const { weight, exactWeight = weight, metadata } = instance
  expect({ weight: exactWeight, key: Number(metadata['weight']) }).toEqual(change)
  expect([sent, warnings]).toEqual([expected, []])
})

test('a change without a key is one patch', async () => {
  expect(await sendWithLag(10, { weight: 2 })).toMatchObject({ sent: 'weight@0', warnings: [] })
})

test('warns after three attempts if the nodes do not replicate', async () => {
  const { sent, warnings } = await sendWithLag(Infinity, { weight: 2, key: 200 })
  expect(sent).toBe('weight@0 key@0 weight@250 key@500 weight@1500 key@2500')
  expect(warnings).toEqual([expect.stringContaining('only one change may remain')])
})
