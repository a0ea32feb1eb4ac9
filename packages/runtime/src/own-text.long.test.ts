import { expect, test } from 'vitest'
import { ownText } from './own-text.ts'
import { collectGarbage } from './testing/collect-garbage.ts'

const MIB = 2 ** 20

test.each(['', 'orders', 'größe', '订单 😀', 'half \uD83D'])(
  'returns a text equal to %j',
  (text) => {
    expect(ownText(text)).toBe(text)
  },
)

test.each(['a', '\uD83D'])(
  'does not keep the long text around a slice that has %j',
  async (first) => {
    await collectGarbage()
    const before = process.memoryUsage().heapUsed
    const kept = Array.from({ length: 40 }, (_, at) =>
      ownText(`${first}${at}`.padEnd(MIB, 'x').slice(0, 40)),
    )
    await collectGarbage()
    expect(process.memoryUsage().heapUsed - before).toBeLessThan(10 * MIB)
    expect(new Set(kept).size).toBe(40)
  },
)
