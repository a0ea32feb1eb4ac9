/**
 * Starts the worker thread of the transport.
 *
 * @module
 */

import { setImmediate } from 'node:timers'
import { Worker } from 'node:worker_threads'
import { threadOptions } from '@rollcall/runtime'
import { RELEASE_FILES } from '@rollcall/runtime/installed-files'
import type { PostBatch } from './batches.ts'
import type { Command, Report, TransportSettings } from './protocol.ts'
import { UnhandledBatches } from './unhandled-batches.ts'

export interface TransportThread {
  readonly post: PostBatch<Command>
  /** Call this only after the report `stopped`: Node.js may abort if it interrupts an HTTP/2 session. */
  terminate(): Promise<unknown>
}

export interface ThreadListener {
  handle(reports: readonly Report[]): void
  /** The thread has exited, for whatever reason. */
  exited(cause: unknown): void
}

export type StartThread = (settings: TransportSettings, listener: ThreadListener) => TransportThread

export interface TransportWorkerData {
  readonly settings: TransportSettings
  readonly unhandled: SharedArrayBuffer
}

/** V8's default is up to 192 MiB, which the node's memory limit leaves no room for. */
const YOUNG_GENERATION_MIB = 24

export function startThread(
  settings: TransportSettings,
  listener: ThreadListener,
): TransportThread {
  const unhandled = new UnhandledBatches()
  const workerData: TransportWorkerData = { settings, unhandled: unhandled.memory }
  const resourceLimits = { maxYoungGenerationSizeMb: YOUNG_GENERATION_MIB }
  const entry = RELEASE_FILES.threadEntry('grpc-worker', import.meta.url)
  const worker = new Worker(entry, { ...threadOptions(process), workerData, resourceLimits })
  worker.on('message', (reports: readonly Report[]) => {
    listener.handle(reports)
    // Node.js delivers messages for as long as they keep coming. A batch counts until the end of the
    // turn, so that the HTTP port is served in between.
    setImmediate(() => unhandled.remove(reports))
  })
  let failure: unknown
  worker.on('error', (error) => (failure = error))
  worker.on('exit', (code) => listener.exited(failure ?? new Error(`exit code ${code}`)))
  return {
    post: (commands, moved) => worker.postMessage(commands, moved),
    terminate: () => worker.terminate(),
  }
}
