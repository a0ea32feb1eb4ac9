/**
 * Preloaded into a node, it causes the fault that `THREAD_FAULT` names when the process gets SIGUSR2:
 *
 * - `exception`, `memory`: the worker threads throw, or fill their heap.
 * - `stall`: the main thread blocks until the file `STALL_UNTIL` exists.
 */
const { existsSync, writeSync } = require('node:fs')
const { BroadcastChannel, isMainThread } = require('node:worker_threads')

const { THREAD_FAULT: fault, STALL_UNTIL: path = '' } = process.env
const channel = new BroadcastChannel('fail-thread')

function stall() {
  writeSync(1, 'stalled\n')
  while (!existsSync(path)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
}

function fail() {
  if (fault === 'exception') throw new Error('thrown on purpose')
  for (const kept = []; ;) kept.push(Array.from({ length: 1_000 }))
}

if (isMainThread)
  process.on('SIGUSR2', fault === 'stall' ? stall : channel.postMessage.bind(channel))
else channel.addEventListener('message', fail)
channel.unref()
