import { expect, test } from 'vitest'
import { BATCH_BYTES, BATCHES_IN_FLIGHT_MAX, WINDOW_MIN_BYTES } from './constants.ts'
import { SendWindow } from './send-window.ts'

/** Keeps the window full for some round trips on a route, and returns its size after each. */
function fill(window: SendWindow, bytesPerMs: number, idleMs = 0) {
  return Array.from({ length: 8 }, () => {
    window.acked(window.bytes, Math.max(idleMs, window.bytes / bytesPerMs))
    return Math.round(window.bytes)
  })
}

/** A window whose route has acknowledged a heartbeat after `roundTripMs`. */
function idleWindow(roundTripMs = 0) {
  const window = new SendWindow()
  window.acked(0, roundTripMs)
  return window
}

test('doubles on a fast route, up to four batches of the maximum size', () => {
  const sizes = fill(idleWindow(), 1_000_000)
  expect(sizes.map((bytes) => bytes / WINDOW_MIN_BYTES)).toEqual([2, 4, 8, 16, 16, 16, 16, 16])
  expect(sizes.at(-1)).toBe(BATCHES_IN_FLIGHT_MAX * BATCH_BYTES)
})

test('follows what the route delivers in a second, down to its minimum', () => {
  const window = idleWindow()
  expect(fill(window, 700).at(-1)).toBe(700_000)
  expect(fill(window, 200)[0]).toBe(200_000)
  expect(fill(window, 50)[0]).toBe(WINDOW_MIN_BYTES)
})

test('does not take a long round trip for a full route', () => {
  expect(fill(idleWindow(1_500), 400, 1_500).at(-1)).toBe(1_000_000)
})

test('learns a longer round trip slowly, and a shorter one at once', () => {
  const window = idleWindow()
  window.acked(0, 4_000)
  expect(fill(window, 200).at(-1)).toBe(250_000)
  window.acked(0, 4_000)
  expect(fill(window, 200).at(-1)).toBe(300_000)
  window.acked(0, 0)
  expect(fill(window, 200).at(-1)).toBe(200_000)
})

test('does not take the delay behind a full batch for the round trip', () => {
  const window = idleWindow()
  window.acked(WINDOW_MIN_BYTES / BATCHES_IN_FLIGHT_MAX, 4_000)
  expect(fill(window, 200).at(-1)).toBe(200_000)
})

test('starts at its minimum again after a pause in the changes, or a loss', () => {
  const [paused, broken] = [idleWindow(), idleWindow()]
  for (const window of [paused, broken]) fill(window, 1_000_000)
  paused.acked(0, 0)
  broken.lost()
  expect([paused.bytes, broken.bytes]).toEqual([WINDOW_MIN_BYTES, WINDOW_MIN_BYTES])
})
