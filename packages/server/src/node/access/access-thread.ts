/**
 * Reads a large access file in another thread. Its YAML takes a second for 10,000 rules, and the
 * parser cannot pause.
 *
 * @module
 */

import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { invalidArgument, type RegistryError } from '@rollcall/protocol'
import { Slices, systemClock } from '@rollcall/runtime'
import {
  indexAccess,
  parseAccessFile,
  type AccessContent,
  type AccessList,
} from '../../security/index.ts'

/** A shorter text needs about one slice. */
const AT_ONCE_MAX_LENGTH = 8_192
/** The bundle has this file too. */
const WORKER = new URL('access-worker.js', import.meta.url)

export interface AccessSource {
  readonly path: string
  readonly text: string
  readonly bytes: Uint8Array | undefined
}

export type WorkerAnswer =
  | { readonly content: AccessContent }
  | Pick<RegistryError, 'message' | 'details'>

/** Rejects with `invalid_argument`. */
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

/** A thread that cannot run must not end the node, which still has its last good file. */
async function askWorker(source: AccessSource): Promise<string> {
  try {
    const [json] = (await once(new Worker(WORKER, { workerData: source }), 'message')) as [string]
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
