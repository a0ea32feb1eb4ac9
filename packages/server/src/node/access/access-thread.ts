/**
 * Parses a large access file in a worker thread. Parsing the YAML takes a second for 10,000 rules,
 * and the parser cannot yield.
 *
 * @module
 */

import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { invalidArgument, type RegistryError } from '@rollcall/protocol'
import { Slices, systemClock, threadOptions } from '@rollcall/runtime'
import { RELEASE_FILES } from '@rollcall/runtime/installed-files'
import {
  indexAccess,
  parseAccessFile,
  type AccessContent,
  type AccessList,
} from '../../security/index.ts'

/** A text up to this length is parsed on the main thread, where it takes about one time slice. */
const AT_ONCE_MAX_LENGTH = 8_192

export interface AccessSource {
  readonly path: string
  readonly text: string
  readonly bytes: Uint8Array | undefined
}

export type WorkerAnswer =
  | { readonly content: AccessContent }
  | Pick<RegistryError, 'message' | 'details'>

/** Parses an access file without blocking the event loop. Rejects with `invalid_argument`. */
export async function parseWithoutStall(source: AccessSource): Promise<AccessList> {
  const { path, text, bytes } = source
  if (text.length <= AT_ONCE_MAX_LENGTH) return parseAccessFile(path, text, bytes)
  const json = await askWorker(source)
  const slices = new Slices(systemClock)
  const answer = JSON.parse(json) as WorkerAnswer
  if (!('content' in answer)) throw invalidArgument(answer.message, answer.details)
  const steps = indexAccess(answer.content)
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
    if (slices.isOver(value)) await slices.pause()
  }
}

/**
 * Runs the worker. If the thread cannot run, this rejects with `invalid_argument` so that the node
 * does not exit: the node still has its last good file.
 */
async function askWorker(source: AccessSource): Promise<string> {
  try {
    const entry = RELEASE_FILES.threadEntry('access-worker', import.meta.url)
    const worker = new Worker(entry, { ...threadOptions(process), workerData: source })
    const [json] = (await once(worker, 'message')) as [string]
    return json
  } catch (error) {
    const { path } = source
    const { code: cause = '', message } = error as NodeJS.ErrnoException
    throw invalidArgument(
      `Cannot read the access file ${path} in a thread (${message}); check the limits of the process for memory, threads and files, and reload it.`,
      { path, cause },
    )
  }
}
