import { describe, expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { clientValuesOf, metadataWithWeight } from '../record/edits.ts'
import type { Patch } from '../record/record.ts'

function setUp(metadata = {}) {
  const it = setUpPlane()
  const session = it.clock.wallMs()
  const register = (facts = {}) => it.register({}, { weight: 5, metadata, ...facts }, session)
  register()
  const set = (...patches: Patch[]) => {
    for (const patch of patches) it.plane.set(it.ref(), patch)
  }
  return {
    ...it,
    register,
    set,
    content: () => it.plane.instance(it.ref()).instance.record.content,
  }
}

describe('clients that read the weight from the metadata key "weight" get the later value', () => {
  const KEY = { metadata: { weight: '30' } }

  test.for<[string, Patch[], string | undefined]>([
    ['a weight', [{ weight: 2 }], '2'],
    ['the key, then a weight', [KEY, { weight: 2 }], '2'],
    ['both at once', [{ ...KEY, weight: 2 }], '2'],
    ['a weight, then the key', [{ weight: 2 }, KEY], '30'],
    ['a weight, then the same key again', [{ weight: 2 }, { metadata: { weight: '10' } }], '10'],
    ['a weight, then no metadata', [{ weight: 2 }, { metadata: null }], undefined],
    ['a weight, then another key', [{ weight: 2 }, { metadata: { a: '1' } }], '2'],
    ['a weight, the key, another key', [{ weight: 2 }, KEY, { metadata: { a: '1' } }], '30'],
    ['a weight, the key, a weight', [{ weight: 2 }, KEY, { weight: 3 }], '3'],
    ['both, then a reset of the weight', [{ ...KEY, weight: 2 }, { weight: null }], '10'],
  ])('%s', ([, patches, expected]) => {
    const it = setUp({ weight: '10' })
    it.set(...patches)
    expect(metadataWithWeight(it.content())['weight']).toBe(expected)
  })
})

describe('a weight that equals the weight of the client', () => {
  test('holds when the client changes its weight, also after a patch of the metadata', () => {
    const it = setUp()
    it.set({ weight: 5 }, { metadata: { a: '1' } })
    it.register({ weight: 8 })
    expect(it.content().weight).toBe(5)
  })

  test.for<[string, Patch[]]>([
    ['a reset', [{ weight: 5 }, { weight: null }]],
    ['only a patch of the metadata', [{ metadata: { a: '1' } }]],
  ])('follows the client after %s', ([, patches]) => {
    const it = setUp()
    it.set(...patches)
    it.register({ weight: 8 })
    expect(it.content().weight).toBe(8)
  })
})

test('a key of an operator holds through a patch of the weight while the client has the same value', () => {
  const it = setUp({ color: 'blue' })
  it.set({ metadata: { color: 'green' } })
  it.register({ metadata: { color: 'green' } })
  it.set({ weight: 2 })
  it.register({ metadata: { color: 'red' } })
  expect(it.content().metadata).toEqual({ color: 'green' })
})

test('a key follows the client again after an operator has restored its value', () => {
  const it = setUp({ color: 'blue' })
  it.set({ metadata: { color: 'green' } }, { metadata: { color: 'blue' } })
  it.register({ metadata: { color: 'red' } })
  expect(it.content().metadata).toEqual({ color: 'red' })
})

test('a patch in the name of the client is no edit of an operator', () => {
  const it = setUp()
  it.set({ metadata: { a: '1' }, isOfClient: true })
  expect(it.content()).toMatchObject({ metadata: { a: '1' }, clientValues: '' })
})

test('each edit is later than the previous edit, even within one millisecond', () => {
  const it = setUp()
  const [first = 0, second = 0, third] = [1, 2, 3].map((weight) => {
    it.set({ weight })
    return clientValuesOf(it.content()).at
  })
  expect(first).toBeGreaterThanOrEqual(it.clock.wallMs())
  expect(second).toBeGreaterThan(first)
  expect(third).toBeGreaterThan(second)
})

test('the history has both parts of a patch, and names who made it', () => {
  const it = setUp()
  it.set({ weight: 2, statusOverride: 'down' })
  it.plane.set(it.ref(), { weight: 3 }, { principal: 'ops' })
  expect(it.entry()?.history.slice(1)).toMatchObject([
    { event: 'content_set', detail: 'by an operator' },
    { event: 'override_set' },
    { event: 'content_set', detail: expect.stringContaining('ops') },
  ])
})
