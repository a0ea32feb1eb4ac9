import type { Instance, PatchBody, WeightChange } from '@rollcall/protocol'
import { FakeClock, instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { sendWeightPatches } from './weight-patches.ts'

/** Patches of the weight reach one node, and patches of the key a node that lags by `lagMs`. */
async function sendWithLag(lagMs: number, change: WeightChange) {
  const clock = new FakeClock()
  const startMs = clock.monotonicMs()
  const sent: string[] = []
  const warnings: string[] = []
  let weighted = instanceOf({ weight: 1 })
  let weightedAtMs = 0
  const send = async ({ exactWeight, weight, metadata }: PatchBody): Promise<Instance> => {
    const nowMs = clock.monotonicMs() - startMs
    sent.push(`${metadata ? 'key' : 'weight'}@${nowMs}`)
    if (metadata) {
      const known = nowMs - weightedAtMs >= lagMs ? weighted : instanceOf({ weight: 1 })
      return { ...known, metadata: { weight: metadata['weight'] ?? '' } }
    }
    weightedAtMs = nowMs
    weighted = instanceOf({
      weight: weight ?? 1,
      ...(exactWeight !== undefined && { exactWeight }),
    })
    return weighted
  }
  const sending = sendWeightPatches({ send, warn: (text) => warnings.push(text), clock }, change)
  await clock.advance(0)
  await clock.advance(5_000)
  return { instance: await sending, sent: sent.join(' '), warnings }
}

test.for([
  [0, { weight: 2, key: 200 }, 'weight@0 key@0'],
  [10, { weight: 2, key: 200 }, 'weight@0 key@0 weight@0 key@250'],
  [10, { weight: 0.5, key: 50 }, 'weight@0 key@0 weight@0 key@250'],
  [500, { weight: 2, key: 200 }, 'weight@0 key@0 weight@0 key@250 weight@250 key@1250'],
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
  expect(sent).toBe('weight@0 key@0 weight@0 key@250 weight@250 key@1250')
  expect(warnings).toEqual([expect.stringContaining('only one change may remain')])
})
