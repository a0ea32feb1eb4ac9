/**
 * Measures and reports times in a page.
 *
 * @module
 */

import type { Row } from '../suite/scenario.ts'

/** In the page: resolves with the time of the first frame after an element has appeared. */
export const WHEN_SHOWN = `
window.whenShown = (selector) => new Promise((resolve) => {
  const look = () => document.querySelector(selector) ? setTimeout(() => resolve(performance.now())) : requestAnimationFrame(look)
  look()
})`

export function medianOf(what: string, timesMs: readonly number[]): Row {
  const median = timesMs.toSorted((left, right) => left - right)[timesMs.length >> 1] ?? Number.NaN
  return {
    ...rowOf(`${what}, median of ${timesMs.length}`, median, ' ms'),
    details: { timesMs: timesMs.map(Math.round).join(', ') },
  }
}

export function rowOf(what: string, value: number, unit: string): Row {
  return { measure: what, ours: { value, unit }, details: {} }
}
