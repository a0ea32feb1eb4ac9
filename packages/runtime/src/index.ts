/**
 * Shared by all packages: the clock and the ways to wait, slices of long work, random numbers, actors,
 * backoff, lists, JSON, errors and the logger.
 *
 * @module
 */

export {
  repeating,
  start,
  together,
  type Actor,
  type RunningActor,
  type ClockAndLog,
  type Surroundings,
} from './actors.ts'
export { Backoff, exponentialDelayMs } from './backoff.ts'
export { sleepOn, systemClock, TIMER_MAX_MS, type Clock } from './clock.ts'
export { setIn, type Environment } from './environment.ts'
export {
  causesOf,
  invariant,
  isError,
  isSystemError,
  messageOf,
  tryOr,
  unlessMissing,
  unlessRefused,
  withoutSuppression,
} from './errors.ts'
export { fieldOf, itemsOf, tryJson } from './json.ts'
export { holderOf } from './holder-of.ts'
export { LinkedSignal, reasonOf } from './linked-signal.ts'
export { allOf, Listeners } from './listeners.ts'
export { batchesOf, chunksOf, compareText, countOfFirst, type BatchLimits } from './lists.ts'
export { appendTo, getOrAdd, removeFrom } from './maps.ts'
export { UNLIMITED_MEMORY, type MemoryHolder, type MemoryShare } from './memory-holder.ts'
export { ownText, withOwnTexts } from './own-text.ts'
export { Pauses, Reloads } from './reloads.ts'
export { Serial } from './serial.ts'
export { SharedRun } from './shared-run.ts'
export { SizedQueue } from './sized-queue.ts'
export { SmallMap } from './small-map.ts'
export { inLine, inSlices, SLICE_MS, Slices } from './slices.ts'
export { andThen, awaited, stepwise, type Later, type Steps } from './steps.ts'
export { readUpTo } from './streams.ts'
export { silentLog, type LogFields, type Logger } from './logger.ts'
export { Bell, deferred, pause, untilAborted, within } from './waiting.ts'
export { withoutRepeats } from './without-repeats.ts'
export { sample, seededRandom, systemRandom, type Random } from './random.ts'
export { threadOptions } from './thread-options.ts'
