// @ts-check
/**
 * Gives a registry node the two options of V8 that it needs.
 *
 * - `--no-memory-reducer`: otherwise an idle node with a million instances runs full garbage
 *   collections, which delay heartbeats for seconds, to return memory that it soon needs again.
 * - `--no-parallel-scavenge`: otherwise a young collection waits for helper threads, which is slower
 *   than a single thread if no core is free.
 *
 * The first line of the command cannot pass them: BusyBox has no `env -S`, and Windows has no
 * `/bin/sh`. A child process would have another id than the one that a service manager signals.
 *
 * @module
 */
import { setFlagsFromString } from 'node:v8'

const OPTIONS = ['--no-memory-reducer', '--no-parallel-scavenge']

/** Call it before the command is loaded. It may replace the program of this process. */
export function applyHeapOptions() {
  const { execPath, execArgv, argv, env } = process
  if (OPTIONS.every((option) => execArgv.includes(option))) return
  // Node.js 22.15 and later. It would close the channel to a parent that used `fork`.
  const { execve } = /** @type {{ execve?: (...call: unknown[]) => never }} */ (process)
  if (execve && process.platform !== 'win32' && !process.connected) {
    execve(execPath, [execPath, ...execArgv, ...OPTIONS, ...argv.slice(1)], env)
  }
  setFlagsFromString('--no-parallel-scavenge')
  // The reducer exists already, and ignores `--no-memory-reducer`. In V8 11, it sets its timer when
  // the heap has grown by 1 MB, and Node.js never fires a timer with a negative delay.
  const isV11 = process.versions.v8.startsWith('11.')
  setFlagsFromString(
    isV11 ? '--gc-memory-reducer-start-delay-ms=-1000' : '--memory-reducer-gc-count=0',
  )
}
