/**
 * Fakes of what the machine provides, for tests.
 *
 * @module
 */

export { collectGarbage } from './collect-garbage.ts'
export { FakeClock } from './fake-clock.ts'
export { freePort } from './free-port.ts'
export { until } from './until.ts'
