/**
 * The resident memory of any process.
 *
 * @module
 */

import { readFileSync } from 'node:fs'

export function residentMiB(pid: number): number {
  return Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_024
}
