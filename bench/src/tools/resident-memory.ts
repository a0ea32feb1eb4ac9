/**
 * The resident memory of any process.
 *
 * @module
 */

import { readFileSync } from 'node:fs'

export function residentMiB(pid: number): number {
  return statusMiB(pid, 'VmRSS')
}

/** The greatest resident memory since the start of the process. */
export function peakMiB(pid: number): number {
  return statusMiB(pid, 'VmHWM')
}

function statusMiB(pid: number, field: string): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)?.[1]) / 1_024
}
