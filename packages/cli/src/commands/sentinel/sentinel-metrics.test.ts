import { expect, test } from 'vitest'
import { openRegistry } from '../../testing/registry.ts'

test('names the stopped machines whose calls the sums lack', async () => {
  await using r = await openRegistry()
  const record = { hostname: 'pod', appType: 0, version: '', seenAtMs: r.t.clock.wallMs() - 90_000 }
  const stop = (n: number) =>
    r.t.catalog.catalog.sentinel.put({ app: 'shop', id: `10.0.0.${n}:8719` }, record)
  const metrics = (...more: string[]) => r.run(['sentinel', 'metrics', 'shop', ...more])
  for (const n of [1, 2, 3, 4, 5]) await stop(n)
  expect(await metrics()).toMatchObject({
    code: 0,
    err: [
      expect.stringMatching(/stopped machines: 10.0.0.1:8719, .*10.0.0.5:8719\. If/),
      expect.any(String),
    ],
  })
  await stop(6)
  expect((await metrics()).err[0]).toContain('10.0.0.5:8719 and 1 more.')
  expect(await metrics('--json')).toMatchObject({
    out: [expect.stringContaining('"stopped":["10.0.0.1:8719",')],
    err: [],
  })
})
