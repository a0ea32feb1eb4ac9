import { expect, test } from 'vitest'
import { LINE_MAX_BYTES } from './format.ts'
import { Lines } from './lines.ts'

test('finds the same lines wherever a chunk ends', () => {
  const bytes = Buffer.from('one\n\ncafé\nlast')

  for (let at = 0; at <= bytes.length; at += 1) {
    const lines = new Lines()
    const found = [
      ...lines.cut(bytes.subarray(0, at)),
      ...lines.cut(bytes.subarray(at)),
      lines.rest(),
    ]

    expect(found.map(String)).toEqual(['one', '', 'café', 'last'])
    expect(lines.rest()).toBeUndefined()
    expect(lines.count).toBe(4)
  }
})

test('rejects a line as soon as its chunks together exceed the limit', () => {
  const lines = new Lines()

  expect([...lines.cut(Buffer.from('first\n'))]).toHaveLength(1)
  expect([...lines.cut(Buffer.alloc(LINE_MAX_BYTES))]).toEqual([])
  expect(() => [...lines.cut(Buffer.from('x'))]).toThrow('Line 2: it is longer than')
})
