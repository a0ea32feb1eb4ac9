/**
 * Preloaded into a node, it causes the fault that `THREAD_FAULT` names when the process gets SIGUSR2:
 *
 * - `exception`, `memory`: the worker threads throw, or fill their heap.
 * - `warning`: the worker threads emit a warning of Node.js.
 * - `stall`: the main thread blocks until the file `STALL_UNTIL` exists.
 */
const { existsSync, writeSync } = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')
const threads = require('node:worker_threads')

const { BroadcastChannel, isMainThread, Worker } = threads

// A node starts its threads without preloaded modules.
threads.Worker = class extends Worker {
  constructor(file, options) {
    super(file, { ...options, execArgv: [...options.execArgv, '--require', __filename] })
  }
}
syncBuiltinESMExports()

const { THREAD_FAULT: fault, STALL_UNTIL: path = '' } = process.env
const channel = new BroadcastChannel('fail-thread')

function stall() {
  writeSync(1, 'stalled\n')
  while (!existsSync(path)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
}

function fail() {
  if (fault === 'warning') return process.emitWarning('warned on purpose')
  if (fault === 'exception') throw new Error('thrown on purpose')
  for (const kept = []; ;) kept.push(Array.from({ length: 1_000 }))
}

if (isMainThread)
  process.on('SIGUSR2', fault === 'stall' ? stall : channel.postMessage.bind(channel))
else channel.addEventListener('message', fail)
channel.unref()
