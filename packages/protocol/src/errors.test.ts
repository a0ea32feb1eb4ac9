import { expect, test } from 'vitest'
import { checkLimit, invalidArgument, unlessCode } from './errors.ts'

const REFUSAL = invalidArgument('No.')
const BUG = new TypeError('A bug.')

function throwing(error: Error): () => number {
  return () => {
    throw error
  }
}

test('passes a result on, at once or as a promise', async () => {
  expect(unlessCode('any', () => 1)).toBe(1)
  await expect(unlessCode('any', () => Promise.resolve(1))).resolves.toBe(1)
})

test.each(['invalid_argument', 'any'] as const)('gives undefined for the code %s', async (code) => {
  expect(unlessCode(code, throwing(REFUSAL))).toBeUndefined()
  await expect(unlessCode(code, () => Promise.reject(REFUSAL))).resolves.toBeUndefined()
})

test.each([
  ['another code', 'forbidden', REFUSAL],
  ['a bug', 'any', BUG],
] as const)('does not hide %s', async (_, code, error) => {
  expect(() => unlessCode(code, throwing(error))).toThrow(error)
  await expect(unlessCode(code, () => Promise.reject(error))).rejects.toBe(error)
})

test('allows a limit itself, and refuses one more', () => {
  expect(() => checkLimit('tags', 2, 2)).not.toThrow()
  expect(() => checkLimit('tags', 2, 3)).toThrow(
    expect.objectContaining({
      code: 'limit_exceeded',
      details: { what: 'tags', limit: 2, actual: 3 },
    }),
  )
})
