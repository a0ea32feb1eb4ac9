import { expect, test, vi } from 'vitest'
import { base64Of, fromBase64 } from './values.ts'

const BYTES = Uint8Array.from({ length: 256 }, (_, byte) => byte)

test('converts values in Node.js, to a Buffer', () => {
  const value = fromBase64(base64Of(BYTES.subarray(3)))
  expect(value).toEqual(Buffer.from(BYTES.subarray(3)))
})

test('converts values in browsers, which have no Buffer', () => {
  const encoded = base64Of('ä€')
  vi.stubGlobal('Buffer', undefined)
  try {
    expect(base64Of('ä€')).toBe(encoded)
    const value = fromBase64(base64Of(BYTES.subarray(3)))
    expect(value.constructor).toBe(Uint8Array)
    expect([...value]).toEqual([...BYTES.subarray(3)])
  } finally {
    vi.unstubAllGlobals()
  }
})
