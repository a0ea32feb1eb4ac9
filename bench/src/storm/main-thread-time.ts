/**
 * The CPU time of a server's main thread, on which a node serves all its clients.
 *
 * @module
 */

import { readFileSync } from 'node:fs'

/** Returns the time since the start. The main thread has the id of its process. */
export function mainThreadCpuMs(pid: number): number {
  const [nanoseconds] = readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')
  return Number(nanoseconds) / 1_000_000
}
