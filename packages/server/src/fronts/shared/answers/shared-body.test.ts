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

test('a text of up to 2 MiB has few buffers, for which only short pieces of a kept body are joined', async () => {
  const formOf = async (texts: readonly string[], isKept = true) => {
    const slot = { clock: new FakeClock(), ...(isKept && { resized() {} }) }
    const body = new SharedBody(slot, { status: 200, headers: {} }, texts.flatMap(piecesOf))
    const beforeBytes = body.heldBytes
    const { buffers } = (await body.answer(false)).parts ?? {}
    if (buffers) expect(String(Buffer.concat(buffers)) === texts.join('')).toBe(true)
    return { count: buffers?.length, addedBytes: body.heldBytes - beforeBytes }
  }
  const short = Array.from({ length: 300 }, (_, at) => String(at).padEnd(1_000))
  const limitBytes = 2 * 1_024 * 1_024
  expect(await formOf(short)).toEqual({ count: 1, addedBytes: 300_000 })
  expect(await formOf(short, false)).toEqual({ count: undefined, addedBytes: 0 })
  expect(await formOf(['a'.repeat(limitBytes)])).toEqual({ count: 16, addedBytes: 0 })
  expect(await formOf(['a'.repeat(limitBytes), 'b'])).toEqual({ count: undefined, addedBytes: 0 })
})
