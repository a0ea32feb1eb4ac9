/**
 * Loaded into each compared node, whose clocks then run at a hundredth of the real speed. Otherwise a
 * busy machine would let an instance of the examples become overdue in one run and not in the other.
 * Timers keep their real durations, so periodic work is not delayed.
 *
 * @module
 */

/* oxlint-disable no-restricted-globals, no-restricted-properties -- This is the source of the Clock. */

const SPEED = 0.01
/** A node treats a step of a second or more as a stall, which does not count as uptime. */
const SKIP_MS = 800

const realMonotonicMs = performance.now.bind(performance)
const startedAtMs = Date.now()
let skippedMs = 0

// A scenario repeats this signal if it needs a node that is past its first 90 seconds.
process.on('SIGUSR2', () => (skippedMs += SKIP_MS))

performance.now = () => realMonotonicMs() * SPEED + skippedMs
Date.now = () => Math.floor(startedAtMs + performance.now())
