/**
 * Cancels instances while the process exits. The event loop has stopped by then, so a worker thread
 * sends the requests, and the main thread blocks until they are answered.
 *
 * @module
 */

import { Worker } from 'node:worker_threads'
import { messageOf, type Logger } from '@rollcall/runtime'
import { pathTo } from '../http/routes.ts'
import { readPems } from '../http/tls-connector.ts'
import type { TlsOptions } from '../http/tls-options.ts'
import { followTokenFile } from '../http/token-file.ts'
import type { PendingCancel } from '../registrar/registrar-state.ts'

const WAIT_MAX_MS = 3_000
const EACH_SERVER_MS = 1_000

/**
 * The code of the worker thread, which stores the number of failed cancels in `failed`. 404 and 409
 * count as success: the instance is gone or has a successor. The code is a string, because an
 * application's bundler would not include a separate file of the SDK.
 */
const THREAD = `
import('node:worker_threads').then(async ({ workerData: { servers, paths, options, failed } }) => {
  const cancelAt = async (url) => {
    const { request } = await import(url.startsWith('https:') ? 'node:https' : 'node:http')
    return new Promise((resolve) => {
      setTimeout(resolve, ${EACH_SERVER_MS}, false)
      request(url, options, ({ statusCode }) => resolve([204, 404, 409].includes(statusCode)))
        .on('error', () => resolve(false))
        .end()
    })
  }
  const cancel = async (path) => {
    for (const server of servers) if (await cancelAt(server + path)) return true
    return false
  }
  const results = await Promise.all(paths.map(cancel))
  Atomics.store(failed, 0, results.filter((isDone) => !isDone).length)
  Atomics.notify(failed, 0)
})`
const PENDING = -1

export interface ExitOptions extends TlsOptions {
  readonly servers: readonly string[]
  readonly token?: string
  readonly tokenFile: string | undefined
  readonly log: Logger
}

/**
 * Cancels the instances, blocking for up to 3 s. Logs a failure instead of throwing, because an
 * error would change the exit status.
 */
export function cancelAtExit(instances: readonly PendingCancel[], options: ExitOptions): void {
  if (instances.length === 0) return
  const warn = (reason: string) => {
    options.log.warn({ reason }, 'could not cancel registrations, which will expire')
  }
  try {
    if (!sendCancels(instances, options))
      warn('No registry server confirmed the cancellation before the process exited.')
  } catch (error) {
    warn(messageOf(error))
  }
}

/** Returns whether a server has confirmed every cancel. */
function sendCancels(instances: readonly PendingCancel[], given: ExitOptions): boolean {
  const { tokenFile, log, token = tokenFile && followTokenFile(tokenFile, log)() } = given
  const { ca, clientCert: cert, clientKey: key = cert } = readPems(given)
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  const failed = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)).fill(PENDING)
  const workerData = {
    servers: given.servers.map((url) => url.replace(/\/+$/, '')),
    paths: instances.map(({ service, id, ...query }) =>
      pathTo('DELETE /services/{service}/instances/{id}', { params: { service, id }, query }),
    ),
    options: { method: 'DELETE', headers, ca, cert, key },
    failed,
  }
  // Omit the Node.js options, which may preload the program's own modules into each thread.
  new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} }).unref()
  Atomics.wait(failed, 0, PENDING, WAIT_MAX_MS)
  return Atomics.load(failed, 0) === 0
}
