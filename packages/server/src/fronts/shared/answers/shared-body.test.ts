import { randomBytes } from 'node:crypto'
import { gunzipSync } from 'node:zlib'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { PlainAnswer } from '../../../http/frequent-calls.ts'
import { piecesOf } from './pieces.ts'
import { PLAIN_MAX_BYTES, SharedBody, withHeader } from './shared-body.ts'

const SHORT = ['[', '', 'ä'.repeat(20_000), ',', 'b'.repeat(9_000), 'c'.repeat(9_000), ']']
const LONG = [...SHORT, randomBytes(400_000).toString('base64'), ...SHORT]

function bodyOf(texts: readonly string[]): SharedBody {
  const head = { status: 200, headers: {} }
  return new SharedBody({ clock: new FakeClock() }, head, texts.flatMap(piecesOf))
}

async function textOf({ headers, body = '', parts }: PlainAnswer): Promise<string> {
  const chunks: Buffer[] = [Buffer.from(body)]
  for await (const chunk of parts?.chunks() ?? []) chunks.push(chunk)
  const bytes = Buffer.concat(chunks)
  expect(bytes).toHaveLength(parts?.length ?? body.length)
  return String(headers['content-encoding'] === 'gzip' ? gunzipSync(bytes) : bytes)
}

test.each([
  ['short', SHORT, false],
  ['long', LONG, true],
] as const)(
  'all clients of a %s text get one answer for each encoding',
  async (_, texts, hasParts) => {
    for (const isGzipFirst of [true, false]) {
      const body = bodyOf(texts)
      for (const isGzip of [isGzipFirst, !isGzipFirst]) {
        const answer = await body.answer(isGzip)
        expect(body.answer(isGzip)).toBe(answer)
        expect(answer.isShared).toBe(true)
        expect(['content-encoding' in answer.headers, 'parts' in answer]).toEqual([
          isGzip,
          hasParts,
        ])
        expect((await textOf(answer)) === texts.join('')).toBe(true)
      }
    }
  },
)

test('keeps a very long text only compressed, also for clients without gzip', async () => {
  const text = 'a'.repeat(PLAIN_MAX_BYTES + 1)
  const body = bodyOf([text])
  await body.answer(true)
  expect((await textOf(await body.answer(false))) === text).toBe(true)
  expect(body.heldBytes).toBeLessThan(PLAIN_MAX_BYTES / 20)
})

test('clients that get the same further header share one answer', async () => {
  const plain = await bodyOf(SHORT).answer(false)
  const first = await withHeader(plain, 'x-index', 1)
  expect(withHeader(plain, 'x-index', 1)).toBe(first)
  const second = await withHeader(plain, 'x-index', 2)
  expect([first.headers, second.headers, plain.headers]).toEqual([
    { 'x-index': 1 },
    { 'x-index': 2 },
    {},
  ])
  expect([second.isShared, second.body === plain.body]).toEqual([true, true])
})

test('a long text that the cache keeps also exists in one buffer, which counts as held', async () => {
  const keptBodyOf = (texts: readonly string[]) => {
    const slot = { clock: new FakeClock(), resized() {} }
    return new SharedBody(slot, { status: 200, headers: {} }, texts.flatMap(piecesOf))
  }
  const body = keptBodyOf(LONG)
  const beforeBytes = body.heldBytes
  const { parts } = await body.answer(false)
  expect(String(parts?.whole) === LONG.join('')).toBe(true)
  expect(body.heldBytes - beforeBytes).toBe(parts?.length)

  for (const other of [bodyOf(LONG), keptBodyOf(['a'.repeat(2 * 1_024 * 1_024 + 1)])]) {
    expect((await other.answer(false)).parts?.whole).toBeUndefined()
  }
})
