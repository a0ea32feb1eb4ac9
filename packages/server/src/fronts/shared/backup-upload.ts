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
import { mayWorkLong } from '../../http/long-requests.ts'

export interface Upload {
  readonly chunks: AsyncIterable<Uint8Array>
  /** The expected size, if the request has a Content-Length and is not compressed. */
  readonly bytes: number | undefined
}

/** A form wraps the backup in lines of its own, which are not valid in a backup. */
const FORM = /^multipart\//i

/**
 * `bytesMax` limits both the compressed and the decompressed size. Throws `limit_exceeded` and
 * `unsupported_media_type` at once; other errors occur while reading.
 */
export function backupUpload(request: FastifyRequest, bytesMax: number): Upload {
  const { headers } = request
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
  const whole = limited(received(request), bytesMax)
  if (encoding === 'gzip') return { chunks: limited(unpacked(whole), bytesMax), bytes: undefined }
  return { chunks: whole, bytes: Number.isNaN(announced) ? undefined : announced }
}

/** Keeps the connection open when the reader stops early, since the error is sent over it. */
async function* received(request: FastifyRequest): AsyncGenerator<Uint8Array, void, undefined> {
  const stream = request.body instanceof Readable ? request.body : Readable.from([])
  try {
    for await (const chunk of stream.iterator({ destroyOnReturn: false })) yield chunk as Uint8Array
  } catch (error) {
    if (!(error instanceof Error) || !('code' in error)) throw error
    throw invalidArgument('The connection closed before the backup was complete.')
  }
  mayWorkLong(request.raw)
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

function isOfZlib(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && String(error.code).startsWith('Z_')
}
