/**
 * Connects the gauges of the disk to the data folder.
 *
 * @module
 */

import { statfsSync } from 'node:fs'
import { isSystemError } from '@rollcall/runtime'
import type { Metrics } from '../telemetry/index.ts'

export function gaugeDisk(metrics: Metrics, folder: string): void {
  metrics.diskFree.collect(() => bytesOf(folder, 'bavail'))
  metrics.diskSize.collect(() => bytesOf(folder, 'blocks'))
}

/** A local file system answers from memory. Returns 0 if it fails, so that the scrape continues. */
function bytesOf(folder: string, count: 'bavail' | 'blocks'): number {
  try {
    const disk = statfsSync(folder)
    return disk[count] * disk.bsize
  } catch (error) {
    if (!isSystemError(error)) throw error
    return 0
  }
}
