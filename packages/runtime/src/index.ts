/**
 * Shared by all packages: clock, event loop turns, random numbers, actors, backoff, sorted lists,
 * logger, system errors.
 *
 * @module
 */

export { start, together, untilAborted, type Actor, type Running } from './actors.ts'
export { Backoff } from './backoff.ts'
export { chunksOf } from './lists.ts'
export { pause, sleepOn, systemClock, type Clock } from './clock.ts'
export { inLine } from './slices.ts'
export { invariant } from './invariant.ts'
export { tryJson } from './json.ts'
export { LinkedSignal, reasonOf } from './linked-signal.ts'
export { compareText, countOfFirst } from './lists.ts'
export { ownText } from './own-text.ts'
export { Pauses, Reloads } from './reloads.ts'
export { Serial } from './serial.ts'
export { inSlices, SLICE_MS, Slices, turn } from './slices.ts'
export { andThen, awaited, stepwise, type Later, type Steps } from './steps.ts'
export { silentLog, type LogFields, type Logger } from './logger.ts'
export { withoutRepeats } from './without-repeats.ts'
export { isError, isSystemError, unlessMissing } from './system-error.ts'
export { sample, seededRandom, systemRandom, type Random } from './random.ts'
