/**
 * The entry point of the transport thread; see `start-thread.ts`.
 *
 * @module
 */

import { parentPort, workerData } from 'node:worker_threads'
import { systemClock } from '@rollcall/runtime'
import { Transport } from '../http2/transport.ts'
import type { Command } from './protocol.ts'
import type { TransportWorkerData } from './start-thread.ts'
import { UnhandledBatches } from './unhandled-batches.ts'

const data = workerData as TransportWorkerData
const unhandled = new UnhandledBatches(data.unhandled)
const transport = new Transport(data.settings, systemClock, (reports, moved) => {
  parentPort?.postMessage(reports, moved)
  unhandled.add(reports)
})
parentPort?.on('message', (commands: readonly Command[]) => transport.handle(commands))
// Node's own listener would print plain text into the log.
process.removeAllListeners('warning').on('warning', (warning) => transport.logWarning(warning))
transport.listen()
