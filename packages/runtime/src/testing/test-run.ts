/**
 * What differs between `npm test` and `npm run test:long`, which sets `TEST_RUN=long`. The long run
 * repeats each test that uses this module; see `scripts/repeated-tests.ts`.
 *
 * @module
 */

import { randomInt } from 'node:crypto'

/** Chooses a number of seeds or rounds, or the rows of a table. `long` must cover `short`. */
export function byRun<Value>(short: Value, long: Value): Value {
  return process.env['TEST_RUN'] === 'long' ? long : short
}

/** Returns `SEED` if it is set. Otherwise only the long run draws a seed, so show it in the title. */
export function testSeed(): number {
  return Number(process.env['SEED'] ?? byRun(1, randomInt(2 ** 31)))
}

type DeclareTest = (title: string, run: () => Promise<void> | void) => void

/** Declares a test only in the long run: `inLongRun(test)('…', …)`. The short run must have a similar one. */
export function inLongRun(declare: DeclareTest): DeclareTest {
  return byRun(() => {}, declare)
}
