/**
 * The calls that download and restore backups of the catalog.
 *
 * @module
 */

import { Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { HEADERS, RegistryError, type RestoreAnswer, type RestoreStatus } from '@rollcall/protocol'
import { isError, type Clock } from '@rollcall/runtime'
import type { HttpTransport, OpenStream } from '../http/http-transport.ts'
import {
  openBackup,
  restoreStatus,
  sendRestore,
  truncatedBackup,
  type BackupOptions,
  type RestoreOptions,
} from './backup-calls.ts'
import { BackupCheck, type WholeBackup } from './whole-backup.ts'

/** A download fails after this time without data. */
const IDLE_MAX_MS = 60_000

/** A backup that is being downloaded. */
export interface BackupDownload {
  /** The revision of the backup. */
  readonly revision: number
  /** Whether the backup may lack the most recent writes; see `mayBeStale`. */
  readonly isStale: boolean
  /**
   * The bytes, to be read once. Throws `invalid_backup` at the end if the backup is incomplete or
   * damaged, and `unavailable` if the server stops sending. Discard what was read in both cases.
   */
  readonly chunks: AsyncIterable<Uint8Array>
  /** Returns the summary of the backup; undefined until `chunks` has ended without an error. */
  readonly whole: () => WholeBackup | undefined
}

export interface RestoreFile {
  /** Opens the file from its start. Called again if the file is sent to another server. */
  readonly open: () => AsyncIterable<Uint8Array>
  /** The size of the file, if known. */
  readonly bytes?: number
  /** Whether the file is compressed. */
  readonly gzip?: boolean
}

export interface BackupsOptions {
  readonly transport: HttpTransport
  readonly clock: Clock
}

/** Backups of the whole catalog. */
export class Backups {
  readonly #options: BackupsOptions

  constructor(options: BackupsOptions) {
    this.#options = options
  }

  /** Starts the download of a backup, which is verified while it is read. */
  async read(options: BackupOptions = {}): Promise<BackupDownload> {
    const stream = await openBackup(this.#options.transport, options, { 'accept-encoding': 'gzip' })
    const check = new BackupCheck()
    let whole: WholeBackup | undefined
    const { clock } = this.#options
    const chunks = async function* () {
      try {
        for await (const chunk of unpacked(stream, clock)) {
          check.take(chunk)
          yield chunk
        }
        whole = check.finish()
      } finally {
        stream.end()
      }
    }
    const revision = Number(stream.header(HEADERS.revision) ?? 0)
    const isStale = stream.header(HEADERS.stale) !== undefined
    return { revision, isStale, chunks: chunks(), whole: () => whole }
  }

  /**
   * Replaces the whole catalog with a backup. Resolves when the server serves the new content,
   * which may take minutes; the client's timeout does not apply. Throws `outcome_unknown` if the
   * response was lost: a higher generation in `status` then means that the restore is complete.
   */
  async restore(file: RestoreFile, options: RestoreOptions = {}): Promise<RestoreAnswer> {
    const { open, bytes, gzip = false } = file
    const headers = {
      ...(bytes !== undefined && { 'content-length': String(bytes) }),
      ...(gzip && { 'content-encoding': 'gzip' }),
    }
    return sendRestore(this.#options.transport, { upload: open, headers }, options)
  }

  /** Returns the progress of a restore, and the generation, which counts the catalog's restores. */
  status(): Promise<RestoreStatus> {
    return restoreStatus(this.#options.transport)
  }
}

async function* unpacked(stream: OpenStream, clock: Clock): AsyncGenerator<Uint8Array> {
  const heard = withIdleTimeout(stream, clock)
  if (stream.header('content-encoding') !== 'gzip') {
    yield* heard
    return
  }
  const gunzip = createGunzip()
  const packed = Readable.from(heard)
  packed.once('error', (error) => gunzip.destroy(error))
  packed.pipe(gunzip)
  try {
    for await (const chunk of gunzip) yield chunk as Uint8Array
  } catch (error) {
    const isCut = isError(error) && 'code' in error && error.code === 'Z_BUF_ERROR'
    throw isCut ? truncatedBackup() : error
  } finally {
    packed.destroy()
  }
}

/** Ends the stream if the server sends no data for `IDLE_MAX_MS`. */
async function* withIdleTimeout(stream: OpenStream, clock: Clock): AsyncGenerator<Uint8Array> {
  const { server, chunks } = stream
  const message = `${server.url} has sent no data of the backup for ${IDLE_MAX_MS} ms. Take it again.`
  const giveUp = () => {
    stream.end(new RegistryError('unavailable', message, { details: { server: server.url } }))
  }
  let cancel = clock.after(IDLE_MAX_MS, giveUp)
  try {
    for await (const chunk of chunks) {
      cancel()
      yield chunk
      cancel = clock.after(IDLE_MAX_MS, giveUp)
    }
  } catch (error) {
    // Rethrow the reason of an abort by the caller or by the idle timeout.
    if (!isOfConnection(error)) throw error
    const text = `The connection failed during the backup (${error.message}). Take it again.`
    throw new RegistryError('unavailable', text, { cause: error, details: { server: server.url } })
  } finally {
    cancel()
  }
}

/** Recognizes undici's errors for a broken socket and for a body that ended early. */
function isOfConnection(error: unknown): error is Error {
  return (
    isError(error) &&
    (('code' in error && error.name !== 'RegistryError' && error.name !== 'AbortError') ||
      error.name === 'TypeError')
  )
}
