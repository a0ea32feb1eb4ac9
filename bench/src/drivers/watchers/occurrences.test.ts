import { expect, test } from 'vitest'
import { Occurrences } from './occurrences.ts'

test('counts each occurrence once, wherever the chunks end', () => {
  const bytes = Buffer.from('"id":1,"id":2,"i":3,"id":')
  for (let size = 1; size <= bytes.length; size += 1) {
    const ids = new Occurrences('"id":')
    for (let at = 0; at < bytes.length; at += size) ids.feed(bytes.subarray(at, at + size))
    expect(ids.count, `chunks of ${size}`).toBe(3)
  }
})
