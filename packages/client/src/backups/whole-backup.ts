/**
 * Verifies that a downloaded backup is complete. Only its last line shows that, because the size is
 * not known in advance and a proxy may end the response early without an error.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { RegistryError } from '@rollcall/protocol'
import { damagedBackup, endOf } from './backup-calls.ts'

const NEWLINE = 10
/** Longer than any line of a backup. */
const LINE_MAX_BYTES = 4 * 1_024 * 1_024

/** The summary of a backup that was downloaded completely. */
export interface WholeBackup {
  readonly revision: number
  /** Number of keys. */
  readonly count: number
  readonly bytes: number
}

/** Hashes the chunks of a backup as they arrive and buffers only its last line. */
export class BackupCheck {
  readonly #hash = createHash('sha256')
  /** The bytes of the line that may be the last. */
  #held: Uint8Array[] = []
  #heldBytes = 0
  #bytes = 0

  take(chunk: Uint8Array): void {
    if (chunk.length === 0) return
    this.#bytes += chunk.length
    if (this.#held.at(-1)?.at(-1) === NEWLINE) this.#pass()
    const end = chunk.length > 1 ? chunk.lastIndexOf(NEWLINE, chunk.length - 2) : -1
    if (end < 0) {
      this.#buffer(chunk)
      return
    }
    this.#pass()
    this.#hash.update(chunk.subarray(0, end + 1))
    this.#buffer(chunk.subarray(end + 1))
  }

  /** Throws `invalid_backup` if the backup is incomplete or damaged. */
  finish(): WholeBackup {
    const { count, revision, sha256 } = endOf(Buffer.concat(this.#held).toString())
    if (this.#hash.digest('hex') === sha256) return { count, revision, bytes: this.#bytes }
    throw damagedBackup()
  }

  #buffer(bytes: Uint8Array): void {
    this.#held.push(bytes)
    this.#heldBytes += bytes.length
    if (this.#heldBytes <= LINE_MAX_BYTES) return
    const message = 'The response is not a backup. Check that the server is a registry.'
    throw new RegistryError('invalid_backup', message, { details: { reason: 'line_too_long' } })
  }

  #pass(): void {
    for (const bytes of this.#held) this.#hash.update(bytes)
    this.#held = []
    this.#heldBytes = 0
  }
}
