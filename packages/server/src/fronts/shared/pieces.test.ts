import { gunzipSync } from 'node:zlib'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { longBodyOf, pieceOf } from './pieces.ts'

const TEXTS = ['[', '', 'ä'.repeat(20_000), 'b'.repeat(9_000), 'c'.repeat(9_000), ']']

test.each([
  { isGzip: false, inflates: false },
  { isGzip: true, inflates: false },
  { isGzip: true, inflates: true },
])('sends pieces as one body of the stated length: %o', async ({ isGzip, inflates }) => {
  const pieces = TEXTS.map((text) => pieceOf(text, isGzip))
  const body = longBodyOf(pieces, { clock: new FakeClock(), isGzip, inflates })
  const chunks: Buffer[] = []
  for await (const chunk of body.chunks()) chunks.push(chunk)
  const bytes = Buffer.concat(chunks)
  expect(bytes).toHaveLength(body.length)
  expect(String(isGzip && !inflates ? gunzipSync(bytes) : bytes)).toBe(TEXTS.join(''))
})
