/**
 * What differs between `npm test` and `npm run test:long`, which sets `TEST_RUN=long`.
 *
 * @module
 */

import { randomInt } from 'node:crypto'

function isLongRun(): boolean {
  return process.env['TEST_RUN'] === 'long'
}

/** Chooses a number of rounds or seeds, at least 1. Only the name of its file says when a test runs. */
export function rounds(short: number, long: number): number {
  return isLongRun() ? long : short
}

/** Returns `SEED` if it is set. Otherwise only the long run draws a seed, so show it in the title. */
export function testSeed(): number {
  return Number(process.env['SEED'] ?? (isLongRun() ? randomInt(2 ** 31) : 1))
}
