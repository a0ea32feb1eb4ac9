import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { SENTINEL_SETTINGS } from '../../testing/protocols/sentinel-harness.ts'
import { review } from './review.ts'

const ID = '10.0.0.1:8719'

/** Returns what a node writes for a machine whose home is `n1`. */
function setUp() {
  const { register, clock } = setUpPlane({ node: 'n1' })
  const { instance } = register({ id: ID }, { hostname: 'h', version: '1.8.9' })
  const registeredAtMs = clock.wallMs()
  const record = { hostname: 'h', version: '1.8.9', appType: 0, revision: 7 }
  const written = (node: string, isShared: boolean, seenAtMs?: number) => {
    const stored = new Map([[ID, { ...record, seenAtMs }]])
    const options = { ...SENTINEL_SETTINGS, node, isShared, hasListened: true }
    const changes = review([instance], stored, { ...options, wallMs: clock.wallMs() })
    return changes.map((change) => [change.id, change.record?.seenAtMs, change.ifRevision])
  }
  return { written, registeredAtMs }
}

test('only the home of a machine writes to a shared catalog', () => {
  const { written, registeredAtMs } = setUp()
  expect(written('n1', true)).toEqual([])
  expect(written('n1', true, registeredAtMs)).toEqual([[ID, undefined, 7]])
  expect(written('n2', true, registeredAtMs)).toEqual([])
})

test('every node writes to a catalog of its own', () => {
  const { written, registeredAtMs } = setUp()
  expect(written('n2', false, registeredAtMs)).toEqual([[ID, undefined, 7]])
})
