import { expect, test } from 'vitest'
import { isOverlay, overlayWithout, withOverlay } from './overlay.ts'

const ORIGINAL = { metadata: { colour: 'blue', note: '' }, overlay: '' }
const OVERLAID = withOverlay(ORIGINAL, { colour: 'green', note: 'trial', canary: 'yes' })

test('an overlay changes and adds keys, and an empty overlay undoes it', () => {
  expect(OVERLAID.metadata).toEqual({ colour: 'green', note: 'trial', canary: 'yes' })
  expect(withOverlay(OVERLAID, {})).toEqual(ORIGINAL)
})

test("the client's values survive several overlays", () => {
  expect(withOverlay(withOverlay(OVERLAID, { colour: 'red' }), {})).toEqual(ORIGINAL)
})

test('a value that was written after the overlay is not undone', () => {
  const edited = { ...OVERLAID, metadata: { ...OVERLAID.metadata, colour: 'red' } }

  expect(withOverlay(edited, {}).metadata).toEqual({ colour: 'red', note: '' })
})

test('a key that was removed from the overlay keeps its current value', () => {
  const overlay = overlayWithout(OVERLAID.overlay, ['colour'])

  expect(withOverlay({ ...OVERLAID, overlay }, {}).metadata).toEqual({ colour: 'green', note: '' })
})

test('accepts only well-formed overlays from files and peers', () => {
  const malformed = [null, '[', '{}', '["abc"]', '[["a",1,"b"]]', '[["a","b",null]]']

  expect(isOverlay('')).toBe(true)
  expect(isOverlay(OVERLAID.overlay)).toBe(true)
  expect(malformed.filter(isOverlay)).toEqual([])
})
