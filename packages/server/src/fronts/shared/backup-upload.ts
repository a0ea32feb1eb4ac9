/**
 * The body of a restore as a stream, decompressed and limited in size.
 *
 * @module
 */

import { Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { invalidArgument, settingExceeded } from '@rollcall/protocol'
import type { FastifyRequest } from 'fastify'
import { refusal } from '../../http/problem.ts'

export interface Upload {
  readonly chunks: AsyncIterable<Uint8Array>
  /** The expected size, if the request has a Content-Length and is not compressed. */
  readonly bytes: number | undefined
}

/** A form wraps the backup in lines of its own, which are not valid in a backup. */
const FORM = /^multipart\//i

export interface UploadOptions {
  /** Limits both the compressed and the decompressed size. */
  readonly bytesMax: number
  /** Called when the body is complete. */
  readonly onEnd: () => void
}

/** Throws `limit_exceeded` and `unsupported_media_type` at once; other errors occur while reading. */
export function backupUpload(
  { headers, body }: Pick<FastifyRequest, 'headers' | 'body'>,
  { bytesMax, onEnd }: UploadOptions,
): Upload {
  const announced = Number(headers['content-length'] ?? Number.NaN)
  if (announced > bytesMax) throw tooLarge(bytesMax, announced)
  if (FORM.test(headers['content-type'] ?? '')) {
    const message = 'Send the backup as the request body, not as a form: curl --data-binary @FILE.'
    throw refusal('unsupported_media_type', message)
  }
  const encoding = headers['content-encoding'] ?? 'identity'
  if (encoding !== 'gzip' && encoding !== 'identity') {
    throw refusal(
      'unsupported_media_type',
      'Send the backup uncompressed or with "Content-Encoding: gzip".',
    )
  }
  const sent = limited(received(body instanceof Readable ? body : Readable.from([])), bytesMax)
  const whole = withEnd(sent, onEnd)
  if (encoding === 'gzip') return { chunks: limited(unpacked(whole), bytesMax), bytes: undefined }
  return { chunks: whole, bytes: Number.isNaN(announced) ? undefined : announced }
}

/** Keeps the connection open when the reader stops early, since the error is sent over it. */
async function* received(body: Readable): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    for await (const chunk of body.iterator({ destroyOnReturn: false })) yield chunk as Uint8Array
  } catch (error) {
    throw refusalOfBroken(error)
  }
}

async function* withEnd(
  chunks: AsyncIterable<Uint8Array>,
  act: () => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  yield* chunks
  act()
}

async function* limited(
  chunks: AsyncIterable<Uint8Array>,
  bytesMax: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0
  for await (const chunk of chunks) {
    bytes += chunk.length
    if (bytes > bytesMax) throw tooLarge(bytesMax, bytes)
    yield chunk
  }
}

async function* unpacked(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const gunzip = createGunzip()
  const packed = Readable.from(chunks)
  packed.once('error', (error) => gunzip.destroy(error))
  packed.pipe(gunzip)
  try {
    for await (const chunk of gunzip) yield chunk as Uint8Array
  } catch (error) {
    if (!isOfZlib(error)) throw error
    const message = `The backup is not valid gzip (${error.message}); check the file or omit "Content-Encoding".`
    throw refusal('invalid_backup', message, { reason: 'gzip' })
  } finally {
    packed.destroy()
  }
}

function tooLarge(limit: number, actual: number) {
  return settingExceeded('limits.restoreBodyMaxBytes', {
    what: 'request body bytes',
    limit,
    actual,
  })
}

/** Translates the error of a connection that ended early. */
function refusalOfBroken(error: unknown): unknown {
  if (!(error instanceof Error) || !('code' in error)) return error
  return invalidArgument('The connection closed before the backup was complete.')
}

function isOfZlib(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && String(error.code).startsWith('Z_')
}
