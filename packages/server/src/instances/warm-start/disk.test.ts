import { expect, test } from 'vitest'
import { LineSplitter } from './disk.ts'

const TEXT = Buffer.from('ä\n#omitted\n\nlong line\n#\nend')

test.each([1, 2, 3, 5, 100])('splits and filters lines in chunks of %i bytes', (size) => {
  const splitter = new LineSplitter((bytes, start) => bytes[start] !== '#'.codePointAt(0))
  const reused = Buffer.alloc(size)
  const lines = []
  for (let at = 0; at < TEXT.length; at += size) {
    lines.push(...splitter.take(reused.subarray(0, TEXT.copy(reused, 0, at))))
  }
  expect([lines, splitter.count, splitter.end()]).toEqual([['ä', '', 'long line'], 5, ['end']])
})
