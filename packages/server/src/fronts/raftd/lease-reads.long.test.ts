import { describe, expect, test } from 'vitest'
import { setUpRaftd } from './testing/calls.ts'

describe('list', () => {
  test('lists all leases without a prefix, beyond one page, and an empty array for none', async () => {
    await using s = await setUpRaftd()
    expect((await s.t.ask('GET /lease/list')).text).toBe('[]')
    for (let count = 0; count < 1_001; count += 1) await s.grant(`n${count}`)
    expect(JSON.parse((await s.t.ask('GET /lease/list')).text)).toHaveLength(1_001)
  })
})
