/**
 * The entry point of the thread that parses one large access file; see `access-thread.ts`.
 *
 * @module
 */

import { parentPort, workerData } from 'node:worker_threads'
import { RegistryError } from '@rollcall/protocol'
import { readAccessContent } from '../../security/file/access-file.ts'
import type { AccessSource, WorkerAnswer } from './access-thread.ts'

function answerTo({ path, text, bytes }: AccessSource): WorkerAnswer {
  try {
    return { content: readAccessContent(path, text, bytes) }
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    return { message: error.message, details: error.details }
  }
}

// The main thread parses JSON faster than it copies objects.
parentPort?.postMessage(JSON.stringify(answerTo(workerData as AccessSource)), [])
