import { expect, test } from 'vitest'
import { recount, setUpPlane } from '../../testing/index.ts'
import { compareStamps } from '../record/stamp.ts'

const failure = (code: string): unknown => expect.objectContaining({ code })

test('clients see an override, which does not change life or content', () => {
  const it = setUpPlane()
  it.register()
  const before = it.record()
  const up = () => [...it.plane.list({})].map(({ upCount }) => upCount)
  it.plane.set(it.ref(), { statusOverride: 'out_of_service' })
  expect(it.record()).toMatchObject({ life: before?.life, content: before?.content })
  expect(it.record()?.override?.value).toBe('out_of_service')
  expect(up()).toEqual([0])
  it.plane.set(it.ref(), { statusOverride: null })
  expect(up()).toEqual([1])
  expect(it.record()?.override?.value).toBeNull()
  expect(it.events()).toEqual(['registered', 'override_set', 'override_lifted'])
  const { counted, kept } = recount(it.plane)
  expect(kept).toEqual(counted)
})

test('a patch keeps omitted fields, and removes fields that are null', () => {
  const it = setUpPlane()
  it.register({}, { metadata: { a: '1', b: '2' }, weight: 5 })
  const set = (patch: Parameters<typeof it.plane.set>[1]) =>
    it.plane.set(it.ref(), patch).record.content
  expect(set({ metadata: { b: null, c: '3' } })).toMatchObject({
    metadata: { a: '1', c: '3' },
    weight: 5,
  })
  expect(set({ weight: 9 })).toMatchObject({ metadata: { a: '1', c: '3' }, weight: 9 })
  expect(set({ weight: null })).toMatchObject({ weight: 5 })
  expect(set({ metadata: null })).toMatchObject({ metadata: {}, weight: 5 })
})

test('patched content has a new version in the same life', () => {
  const it = setUpPlane()
  const before = it.register().instance.record
  const after = it.plane.set(it.ref(), { weight: 3 }).record
  expect(after.life).toBe(before.life)
  expect(after.content.lifetime).toBe(before.content.lifetime)
  expect(
    compareStamps(after.content.contentVersion, before.content.contentVersion),
  ).toBeGreaterThan(0)
})

test.each([
  {},
  { weight: null },
  { metadata: {} },
  { metadata: { x: '1' } },
  { metadata: { nothing: null } },
])('a patch without an effect is not a change: %j', (patch) => {
  const it = setUpPlane()
  it.register({}, { metadata: { x: '1' } })
  const before = it.record()
  it.plane.set(it.ref(), patch)
  expect(it.record()).toBe(before)
  expect(it.plane.stats().revision).toBe(1)
})

test('setting the same override again is not a change', () => {
  const it = setUpPlane()
  it.register()
  it.plane.set(it.ref(), { statusOverride: 'down' })
  it.plane.set(it.ref(), { statusOverride: 'down' })
  expect(it.plane.stats().revision).toBe(2)
})

test('a patch of several fields is one change', () => {
  const it = setUpPlane()
  it.register()
  it.plane.set(it.ref(), { statusOverride: 'down', weight: 4, metadata: { x: '1' } })
  expect(it.plane.stats().revision).toBe(2)
})

test('applies nothing of a patch beyond a limit', () => {
  const it = setUpPlane()
  it.register()
  const before = it.record()
  const metadata = Object.fromEntries(Array.from({ length: 129 }, (_, at) => [`k${at}`, 'v']))
  const patch = { metadata, weight: 4, statusOverride: 'down' as const }
  expect(() => it.plane.set(it.ref(), patch)).toThrow(failure('limit_exceeded'))
  expect(it.record()).toBe(before)
})

test('rejects a patch of a hidden instance, and applies nothing of it', () => {
  const it = setUpPlane()
  const patch = { statusOverride: 'down' as const }
  expect(() => it.plane.set(it.ref(), patch)).toThrow(failure('instance_not_found'))
  it.register()
  it.plane.cancel(it.ref())
  expect(() => it.plane.set(it.ref(), patch)).toThrow(failure('instance_not_found'))
  it.register()
  it.stall(10_000)
  it.run(92_000)
  expect(it.plane.explain(it.ref()).verdict).toBe('hidden')
  expect(() => it.plane.set(it.ref(), patch)).toThrow(failure('instance_not_found'))
  it.renew()
  expect(it.record()?.override).toBeNull()
})
