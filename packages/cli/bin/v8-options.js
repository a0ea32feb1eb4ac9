// @ts-check
/**
 * Sets the options of V8, before the command is loaded.
 *
 * The shebang line cannot pass these options: BusyBox has no `env -S`, and Windows has no
 * `/bin/sh`. Starting a child process with them is no solution, because a service manager would
 * send its signals to the parent's pid.
 *
 * @module
 */
import { channel } from 'node:diagnostics_channel'
import { availableParallelism } from 'node:os'
import { setFlagsFromString } from 'node:v8'

/**
 * - Without the first, an idle node with a million instances runs full garbage collections, which
 *   delay heartbeats for seconds, to return memory that it soon needs again.
 * - Without the second, a young collection waits for helper threads, which is slower than a single
 *   thread if no core is free.
 */
const OPTIONS = ['--no-memory-reducer', '--no-parallel-scavenge']
const LISTENING = channel('rollcall.listening')
const IS_NODE_20 = process.versions.node.startsWith('20.')

/**
 * Node.js 20 optimizes the HTTP parser of the SDK, which is WebAssembly, after the first response,
 * and does not exit before it is done. That takes a third of the time of a short command.
 */
export function setClientOptions() {
  if (IS_NODE_20) setFlagsFromString('--liftoff-only')
}

/** Sets the options of a registry node. It may replace the program of this process. */
export function setNodeOptions() {
  const { execPath, execArgv, argv, env } = process
  if (IS_NODE_20) startSmall()
  if (IS_NODE_20) skipInterpreter()
  limitCollections()
  if (OPTIONS.every((option) => execArgv.includes(option))) return
  // Node.js 22.15 and later. It would close the channel to a parent that used `fork`.
  const { execve } = /** @type {{ execve?: (...call: unknown[]) => never }} */ (process)
  if (execve && process.platform !== 'win32' && !process.connected) {
    execve(execPath, [execPath, ...execArgv, ...OPTIONS, ...argv.slice(1)], env)
  }
  setFlagsFromString('--no-parallel-scavenge')
  // The reducer exists already, and ignores `--no-memory-reducer`. In Node.js 20, it sets its timer
  // when the heap has grown by 1 MB, and a timer with a negative delay never fires.
  setFlagsFromString(
    IS_NODE_20 ? '--gc-memory-reducer-start-delay-ms=-1000' : '--memory-reducer-gc-count=0',
  )
}

/**
 * Saves memory during startup. Startup code runs once, so it gains nothing from the optimizing
 * compiler. Most of its objects survive, so V8 would grow the young generation to its maximum of
 * 32 MiB and keep it. Optimization and growth are enabled again when the node listens: it has
 * loaded its code by then, but not its instances.
 */
function startSmall() {
  setFlagsFromString('--semi-space-growth-factor=1 --no-turbofan')
  LISTENING.subscribe(() => setFlagsFromString('--semi-space-growth-factor=2 --turbofan'))
}

/**
 * After an outage, all clients reach a node whose code has never run. Compiling each function at its
 * first call serves them with less CPU time than interpreting it first.
 */
function skipInterpreter() {
  LISTENING.subscribe(() => setFlagsFromString('--always-sparkplug'))
}

/**
 * By default, the heap may grow to four times its live size before the next full collection. And on a
 * single core, the four threads that mark the heap would leave requests a fifth of the time; without
 * them, V8 marks in short steps between requests.
 */
function limitCollections() {
  setFlagsFromString('--heap-growing-percent=50')
  if (availableParallelism() === 1) setFlagsFromString('--no-concurrent-marking')
}
