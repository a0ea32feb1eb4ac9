// @ts-check
/**
 * Fills a heap under the V8 options of a node, and prints the kind of each garbage collection. The
 * optional argument announces the size of a load, as a starting node does.
 *
 * @module
 */
import { channel } from 'node:diagnostics_channel'
import { constants, PerformanceObserver } from 'node:perf_hooks'
import { setImmediate } from 'node:timers/promises'
import { setNodeOptions } from '../../../packages/cli/bin/v8-options.js'

const KINDS = new Map([
  [constants.NODE_PERFORMANCE_GC_MINOR, 'young'],
  [constants.NODE_PERFORMANCE_GC_INCREMENTAL, 'marking'],
  [constants.NODE_PERFORMANCE_GC_MAJOR, 'full'],
])

setNodeOptions()
channel('rollcall.loading').publish(Number(process.argv[2] ?? 0))
new PerformanceObserver((list) => {
  for (const entry of list.getEntries()) {
    const { detail } = /** @type {{ detail?: { kind: number } }} */ (entry)
    process.stdout.write(`${KINDS.get(detail?.kind ?? 0)}\n`)
  }
}).observe({ entryTypes: ['gc'] })

const kept = []
while (kept.length < 300) {
  kept.push(Array.from({ length: 10_000 }, (_, at) => ({ at })))
  await setImmediate()
}
