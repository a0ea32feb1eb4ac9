import fc from 'fast-check'
import { expect, test } from 'vitest'
import { COMMIT_LIMITS } from '../../../catalog/engine/limits.ts'
import type { RequestOp, ResponseOp } from '../client/messages.ts'
import { nest, unnest } from './nest.ts'

const operation = (at: number): RequestOp => ({ request_range: { key: Buffer.from(String(at)) } })

/**
 * Computes the width as etcd does: the number of operations at each level, summed along the deepest
 * path.
 */
function widthOf(operations: readonly RequestOp[]): number {
  const below = operations.map((one) =>
    'request_txn' in one ? widthOf(one.request_txn.success) : 0,
  )
  return operations.length + Math.max(0, ...below)
}

/** Answers each operation with its own number. */
function answer(operations: readonly RequestOp[]): ResponseOp[] {
  return operations.map((one) => {
    if ('request_txn' in one) {
      const responses = answer(one.request_txn.success)
      return { response_txn: { header: null, succeeded: true, responses } }
    }
    const at = 'request_range' in one ? one.request_range.key.toString() : ''
    return { response_range: { header: null, kvs: [], more: false, count: at } }
  })
}

test('nests any number of operations within the limit, and returns the answers in order', () => {
  const counts = fc.integer({ min: 0, max: COMMIT_LIMITS.operations })
  fc.assert(
    fc.property(counts, fc.integer({ min: 24, max: 126 }), (count, limit) => {
      const operations = Array.from({ length: count }, (_, at) => operation(at))
      const nested = nest(operations, limit)
      if (!nested) throw new Error('There is always a tree that is narrow enough.')
      expect(widthOf(nested.operations)).toBeLessThanOrEqual(nested.width)
      expect(nested.width).toBeLessThanOrEqual(limit)
      const answers = unnest(answer(nested.operations), nested.depth)
      expect(answers.map((one) => Number(one.response_range?.count))).toEqual([
        ...operations.keys(),
      ])
    }),
    { numRuns: 60 },
  )
})

test('returns undefined if no tree is narrow enough', () => {
  expect(
    nest(
      Array.from({ length: 4_000 }, (_, at) => operation(at)),
      10,
    ),
  ).toBeUndefined()
})
