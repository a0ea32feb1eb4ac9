/**
 * Backups of the catalog in browsers, which hold the whole file in memory.
 *
 * @module
 */

import { BACKUP_TYPE, HEADERS, type RestoreAnswer, type RestoreStatus } from '@rollcall/protocol'
import {
  damagedBackup,
  endOf,
  openBackup,
  restoreStatus,
  sendRestore,
  type BackupOptions,
  type RestoreOptions,
} from '../backups/backup-calls.ts'
import type { HttpTransport } from '../http/http-transport.ts'

/** How much of the end of a backup is read to find its last line, which is always shorter. */
const END_BYTES = 1_024
const GZIP_FIRST_BYTE = 0x1f

export interface DownloadedBackup {
  readonly file: Blob
  readonly revision: number
  readonly count: number
  /** Whether the backup may lack the most recent writes; see `mayBeStale`. */
  readonly isStale: boolean
}

export class Backups {
  readonly #transport: HttpTransport

  constructor(transport: HttpTransport) {
    this.#transport = transport
  }

  /** Downloads a backup with `count` keys. Throws `invalid_backup` if it is incomplete or damaged. */
  async download(
    onBytes?: (received: number) => void,
    options: BackupOptions = {},
  ): Promise<DownloadedBackup> {
    const stream = await openBackup(this.#transport, options)
    const chunks: Uint8Array[] = []
    let received = 0
    try {
      for await (const chunk of stream.chunks) {
        chunks.push(chunk)
        onBytes?.((received += chunk.length))
      }
    } finally {
      stream.end()
    }
    const file = new Blob(chunks, { type: BACKUP_TYPE })
    const tail = await file.slice(-END_BYTES).text()
    const lastLine = tail.slice(tail.lastIndexOf('\n', tail.length - 2) + 1)
    const { revision, count, sha256 } = endOf(lastLine)
    // Browsers offer `crypto.subtle` only to pages that were loaded over HTTPS or from localhost.
    if ('subtle' in crypto && (await sha256Of(file.slice(0, -lastLine.length))) !== sha256) {
      throw damagedBackup()
    }
    return { file, revision, count, isStale: stream.header(HEADERS.stale) !== undefined }
  }

  /** Replaces the whole catalog with a backup, which may be compressed with gzip. */
  async restore(file: Blob, options: RestoreOptions = {}): Promise<RestoreAnswer> {
    const bytes = new Uint8Array(await file.arrayBuffer())
    const headers = bytes[0] === GZIP_FIRST_BYTE ? { 'content-encoding': 'gzip' } : {}
    return sendRestore(this.#transport, { bytes, headers }, options)
  }

  /** Returns the progress of a restore, and the generation, which counts the catalog's restores. */
  status(): Promise<RestoreStatus> {
    return restoreStatus(this.#transport)
  }
}

async function sha256Of(file: Blob): Promise<string> {
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', await file.arrayBuffer()))
  return Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('')
}
