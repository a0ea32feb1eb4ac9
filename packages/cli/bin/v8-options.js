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
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { followOldGeneration, setYoungGrowth, sizeNewThreads } from './young-generation.js'

const IS_NODE_20 = process.versions.node.startsWith('20.')
const IS_NODE_24 = process.versions.node.startsWith('24.')
const HAS_ONE_CORE = availableParallelism() === 1
const HAS_LARGE_HEAP = getHeapStatistics().heap_size_limit >= 3 * 2 ** 30
const ONE_MARKING_THREAD = '--concurrent-marking-max-worker-num=1'
/** The options that V8 needs at its start. */
export const START_OPTIONS = [
  // An idle node with a million instances would run full garbage collections, which delay
  // heartbeats for seconds, to return memory that it soon needs again.
  '--no-memory-reducer',
  // A young collection would wait for helper threads, which is slower if no core is free. Node.js 26
  // still waits for one of them.
  '--no-parallel-scavenge',
  // Node.js 24 would run no young collection while it marks the heap. The garbage of a long list
  // would then exceed the heap's limit, and V8 would finish marking in a pause of seconds. Earlier
  // versions have this setting by default, and Node.js 26 does not start with it.
  ...(IS_NODE_24 ? ['--no-separate-gc-phases'] : []),
  // While threads mark a large heap, the main thread spends nine tenths of its time on helping them,
  // for seconds. Without threads it marks in far shorter steps, but only Node.js 24 then keeps up.
  // More garbage survives such a collection, and would make a small heap count as full.
  ...(IS_NODE_24 && HAS_LARGE_HEAP ? ['--no-concurrent-marking'] : []),
  // The usual four marking threads would leave requests a fifth of a single core.
  ...(HAS_ONE_CORE && !IS_NODE_24 ? [ONE_MARKING_THREAD] : []),
]
const LISTENING = channel('rollcall.listening')
const LOADING = channel('rollcall.loading')
const HEAP_GROWTH = '--heap-growing-percent=50'
/** V8 applies the two implications of the first option only if that is on the command line. */
const ONLY_BASELINE_WASM = '--liftoff-only --no-wasm-tier-up --no-wasm-dynamic-tiering'
/** These commands run for long on every machine, or beside every program, and do little work. */
const COMPANIONS = ['agent', 'register', 'lock', 'work']
/** Whether the user has chosen a size for the young generation. */
const HAS_YOUNG_SIZE = /semi[-_]space/.test(
  [process.env['NODE_OPTIONS'], ...process.execArgv].join(),
)

/**
 * Sets the options of a command that runs no node.
 *
 * V8 optimizes the HTTP parser of the SDK, which is WebAssembly, after the first response. The
 * compiler's memory stays with the process, and Node.js 20 does not exit before the compiler is done.
 * That takes a third of the time of a short command.
 *
 * @param {string} command
 */
export function setClientOptions(command) {
  const isCompanion = COMPANIONS.includes(command)
  if (IS_NODE_20 || isCompanion) setFlagsFromString(ONLY_BASELINE_WASM)
  if (isCompanion && !HAS_YOUNG_SIZE) setYoungGrowth(false)
}

/** Sets the options of a registry node. It may replace the program of this process. */
export function setNodeOptions() {
  const { execPath, execArgv, argv, env } = process
  if (!HAS_YOUNG_SIZE) limitYoungGeneration()
  if (IS_NODE_20) chooseCompilers()
  limitCollections()
  LOADING.subscribe((heapBytes) => reserveHeap(Number(heapBytes)))
  if (START_OPTIONS.every((option) => execArgv.includes(option))) return
  // Node.js 22.15 and later. It would close the channel to a parent that used `fork`.
  const { execve } = /** @type {{ execve?: (...call: unknown[]) => never }} */ (process)
  if (execve && process.platform !== 'win32' && !process.connected) {
    execve(execPath, [execPath, ...execArgv, ...START_OPTIONS, ...argv.slice(1)], env)
  }
  setFlagsFromString('--no-parallel-scavenge')
  // The reducer exists already, and ignores `--no-memory-reducer`. In Node.js 20, it sets its timer
  // when the heap has grown by 1 MB, and a timer with a negative delay never fires.
  setFlagsFromString(
    IS_NODE_20 ? '--gc-memory-reducer-start-delay-ms=-1000' : '--memory-reducer-gc-count=0',
  )
}

/**
 * Most objects of the startup survive, so V8 would grow the young generation to its maximum and keep
 * it. It may grow when the node listens: it has loaded its code by then, but not its instances. In
 * Node.js 20, the maximum is small enough to need no further limit.
 */
function limitYoungGeneration() {
  setYoungGrowth(false)
  if (!IS_NODE_20) sizeNewThreads()
  LISTENING.subscribe(IS_NODE_20 ? () => setYoungGrowth(true) : followOldGeneration)
}

/**
 * Startup code runs once, so the optimizing compiler would only cost memory until the node listens.
 * After an outage, all clients then reach a node whose code has never run. Compiling each function
 * at its first call serves them with less CPU time than interpreting it first.
 */
function chooseCompilers() {
  setFlagsFromString('--no-turbofan')
  LISTENING.subscribe(() => setFlagsFromString('--turbofan --always-sparkplug'))
}

/**
 * By default, the heap may grow to four times its live size before the next full collection. On a
 * single core without `ONE_MARKING_THREAD`, V8 marks in short steps between requests.
 */
function limitCollections() {
  setFlagsFromString(HEAP_GROWTH)
  if (HAS_ONE_CORE && !process.execArgv.includes(ONE_MARKING_THREAD))
    setFlagsFromString('--no-concurrent-marking')
}

/**
 * Lets the heap grow by `bytes` before the next full collection. A node that loads its instances would
 * otherwise mark them again and again, and find no garbage. V8 computes this limit at the end of a full
 * collection, and keeps it below the maximum size of the heap.
 *
 * @param {number} bytes
 */
function reserveHeap(bytes) {
  if (bytes < 2 * getHeapStatistics().used_heap_size) return
  setFlagsFromString('--expose-gc')
  // The first collection shows the size to which the percentage applies.
  runInNewContext('gc()')
  const percent = Math.round((100 * bytes) / getHeapStatistics().used_heap_size)
  setFlagsFromString(`--heap-growing-percent=${percent}`)
  runInNewContext('gc()')
  setFlagsFromString(`${HEAP_GROWTH} --no-expose-gc`)
}
