import type { MemoryHolder } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { createRecordCache, NO_RECORDS, type CachedRecords } from './records.ts'

test('the cache counts as working memory, and releases the names that were used longest ago', () => {
  const holders: MemoryHolder[] = []
  const cache = createRecordCache({ add: (_part, holder) => holders.push(holder) })
  for (const id of ['a', 'b']) cache.set(id, { records: NO_RECORDS } as CachedRecords)
  const [holder] = holders
  const bothBytes = holder?.heldBytes ?? 0

  holder?.release(bothBytes / 2)

  expect([[...cache.keys()], holder?.heldBytes]).toEqual([['b'], bothBytes / 2])
})
