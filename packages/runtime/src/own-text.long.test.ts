import { expect, test } from 'vitest'
import { ownText, withOwnTexts } from './own-text.ts'
import { collectGarbage } from './testing/collect-garbage.ts'

const MIB = 2 ** 20

test.each(['', 'orders', 'größe', '订单 😀', 'half \uD83D'])(
  'returns a text equal to %j',
  (text) => {
    expect(ownText(text)).toBe(text)
  },
)

const inData = (text: string) => withOwnTexts({ text }).text

test.each([
  ['a', ownText],
  ['\uD83D', ownText],
  ['in data', inData],
])('does not keep the long text around a slice that has %j', async (first, copy) => {
  await collectGarbage()
  const before = process.memoryUsage().heapUsed
  const kept = Array.from({ length: 40 }, (_, at) =>
    copy(`${first}${at}`.padEnd(MIB, 'x').slice(0, 40)),
  )
  await collectGarbage()
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(10 * MIB)
  expect(new Set(kept).size).toBe(40)
})
