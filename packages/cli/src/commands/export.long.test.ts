import { expect, test } from 'vitest'
import { openRegistry } from '../testing/registry.ts'
import { keyFile, many } from '../testing/key-files.ts'

test('imports and exports several pages of the longest keys', async () => {
  await using r = await openRegistry()
  const keys = many(1_001).map(({ key, value }) => ({
    key: key.padEnd(1_900, 'x'),
    flags: 1,
    value,
  }))
  expect((await r.run(['kv', 'import'], keyFile(...keys))).text).toMatch(/^Created 1,?001 keys/)
  expect(JSON.parse((await r.run(['kv', 'export'])).bytes.toString())).toHaveLength(1_001)
})
