/**
 * Sends the audit log to standard output, for containers. `process.stdout` would block the node
 * while a pipe is full.
 *
 * @module
 */

import { write } from 'node:fs'
import { RegistryError } from '@rollcall/protocol'
import type { AuditSink } from './audit-log.ts'

const STDOUT = 1

export const stdoutSink: AuditSink = {
  name: 'stdout',
  pieceLength: 32_768,
  write: (bytes) =>
    new Promise((resolve, reject) => {
      write(STDOUT, bytes, (error, written) => {
        if (error === null) resolve(written)
        else if (error.code === 'EAGAIN') resolve(0)
        else reject(error)
      })
    }),
  search() {
    const message =
      'This node writes its audit log to standard output; read the lines where that output is collected.'
    return Promise.reject(new RegistryError('precondition_failed', message))
  },
}
