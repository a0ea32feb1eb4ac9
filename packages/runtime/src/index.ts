/**
 * Shared by all packages: clock, event loop turns, random numbers, actors, backoff, sorted lists,
 * logger, system errors.
 *
 * @module
 */

export { start, together, type Actor, type Running } from './actors.ts'
export { Backoff } from './backoff.ts'
export { sleepOn, systemClock, TIMER_MAX_MS, type Clock } from './clock.ts'
export { invariant } from './invariant.ts'
export { tryJson } from './json.ts'
export { LinkedSignal, reasonOf } from './linked-signal.ts'
export { Listeners } from './listeners.ts'
export { chunksOf, compareText, countOfFirst } from './lists.ts'
export { ownText, withOwnTexts } from './own-text.ts'
export { Pauses, Reloads } from './reloads.ts'
export { Serial } from './serial.ts'
export { inLine, inSlices, SLICE_MS, Slices } from './slices.ts'
export { andThen, awaited, stepwise, type Later, type Steps } from './steps.ts'
export { silentLog, type LogFields, type Logger } from './logger.ts'
export { deferred, pause, untilAborted, within } from './waiting.ts'
export { withoutRepeats } from './without-repeats.ts'
export { isError, isSystemError, messageOf, unlessMissing } from './system-error.ts'
export { sample, seededRandom, systemRandom, type Random } from './random.ts'
