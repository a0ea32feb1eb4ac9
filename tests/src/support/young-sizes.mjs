// @ts-check
/**
 * Allocates objects that survive for a while, under the V8 options of the command in its argument.
 * Prints the MiB of a half of the young generation: in a thread, with little data, and with much data.
 *
 * @module
 */
import { channel } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { getHeapSpaceStatistics } from 'node:v8'
import { isMainThread, Worker } from 'node:worker_threads'
import { setClientOptions, setNodeOptions } from '../../../packages/cli/bin/v8-options.js'

function printYoungSize() {
  const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space')
  const bytes = (young?.space_used_size ?? 0) + (young?.space_available_size ?? 0)
  // The size is a power of two, of which the headers of the pages take a little.
  process.stdout.write(`${2 ** Math.round(Math.log2(bytes / 2 ** 20))}\n`)
}

/** @param {number} keptMax How many of the lists stay alive, at 40 kB each. */
async function allocate(keptMax) {
  const kept = []
  for (let count = 0; count < 8_000; count += 1) {
    kept[count % keptMax] = Array.from({ length: 1_000 }, (_, at) => ({ at }))
    await setImmediate()
  }
  printYoungSize()
}

if (isMainThread) {
  const [command = ''] = process.argv.slice(2)
  if (command === 'server') setNodeOptions()
  else setClientOptions(command)
  // A node starts the thread of its gRPC port before it listens.
  await once(new Worker(new URL(import.meta.url), { execArgv: [] }), 'exit')
  channel('rollcall.listening').publish({})
  await allocate(100)
  await allocate(8_000)
} else printYoungSize()
