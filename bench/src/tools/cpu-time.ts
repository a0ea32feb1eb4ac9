/**
 * The CPU use of a process and of its core. It shows whether a measurement was limited by the process
 * or by its driver, the disk or another process on the machine.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { systemClock } from '@rollcall/runtime'

/** Shares of one core, 0 to 1. */
export interface CpuUse {
  /** The use by all threads of the process. */
  readonly process: number
  /** The use of each core by all processes. */
  readonly cores: readonly number[]
}

/** Linux reports CPU time in hundredths of a second. */
const TICKS_PER_SECOND = 100
const UTIME = 11
const STIME = 12

/** Starts a measurement. The returned function returns the use since then. */
export function cpuUse(pid: number): () => CpuUse {
  const sinceMs = systemClock.monotonicMs()
  const before = cpuSeconds(pid)
  const coresBefore = cpus().map(({ times }) => times)
  return () => {
    const seconds = (systemClock.monotonicMs() - sinceMs) / 1_000
    const cores = cpus().map(({ times }, at) => busyShare(coresBefore[at] ?? times, times))
    return { process: (cpuSeconds(pid) - before) / seconds, cores }
  }
}

/** The same as `cpuUse`, for several processes together. */
export function cpuUseOfAll(pids: readonly number[]): () => CpuUse {
  const uses = pids.map(cpuUse)
  return () => {
    const used = uses.map((use) => use())
    const process = used.reduce((sum, cpu) => sum + cpu.process, 0)
    return { process, cores: used[0]?.cores ?? [] }
  }
}

type Times = ReturnType<typeof cpus>[number]['times']

/** Returns the share of time between two readings in which a core was not idle. */
export function busyShare(before: Times, after: Times): number {
  const total = (times: Times) => Object.values(times).reduce((sum, time) => sum + time, 0)
  const passed = total(after) - total(before)
  return passed === 0 ? 0 : 1 - (after.idle - before.idle) / passed
}

/** Returns the CPU seconds of a process since its start (proc(5), `/proc/PID/stat`). */
export function cpuSeconds(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, 'utf8')
  // The program name, in parentheses, may contain any character.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[UTIME]) + Number(fields[STIME])) / TICKS_PER_SECOND
}
