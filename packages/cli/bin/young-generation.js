// @ts-check
/**
 * Keeps V8's young generation in proportion to the data of a node.
 *
 * Node.js 24 lets each of its two halves grow to 64 MiB, and any busy node gets there. That doubles the
 * size of a small node. `--max-semi-space-size` cannot be raised later, so it would also slow a node
 * with a million instances, and it lowers the heap limit from which the memory limit is derived.
 *
 * @module
 */
import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/** A half may always have this size. With less, too many objects of requests would become old. */
const SEMI_SPACE_MIB = 8
/** Beyond that size, a half may have this share of the old generation. */
const SHARE_OF_OLD = 1 / 8

/** @param {boolean} mayGrow */
export function setYoungGrowth(mayGrow) {
  setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`)
}

/** The growth factor applies to all threads, so a new thread must start with the size that it needs. */
export function sizeNewThreads() {
  setFlagsFromString(`--min-semi-space-size=${SEMI_SPACE_MIB}`)
}

/** Decides after each garbage collection whether the next one may double the young generation. */
export function followOldGeneration() {
  let mayGrow = false
  const observer = new PerformanceObserver(() => {
    if (mayGrow === hasRoom()) return
    mayGrow = !mayGrow
    setYoungGrowth(mayGrow)
  })
  observer.observe({ entryTypes: ['gc'] })
}

function hasRoom() {
  let semiSpaceBytes = 0
  let oldBytes = 0
  for (const space of getHeapSpaceStatistics()) {
    if (space.space_name === 'new_space')
      semiSpaceBytes = space.space_used_size + space.space_available_size
    else oldBytes += space.space_used_size
  }
  return 2 * semiSpaceBytes <= Math.max(SEMI_SPACE_MIB * 2 ** 20, SHARE_OF_OLD * oldBytes)
}
