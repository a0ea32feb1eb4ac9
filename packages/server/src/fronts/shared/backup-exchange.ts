/**
 * Sends and receives backups. All protocols that support them use the same file format.
 *
 * @module
 */

import { Readable, pipeline } from 'node:stream'
import { createGunzip, createGzip } from 'node:zlib'
import {
  BACKUP_TYPE,
  HEADERS,
  invalidArgument,
  RegistryError,
  settingExceeded,
} from '@rollcall/protocol'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { RestoreAnswer, SubtreeAnswer } from '../../operations/index.ts'
import { refusal } from '../../http/problem.ts'
import { acceptsGzip, VARY } from './answers/gzip.ts'
import { isLikeOthers, mayUploadLong, mayWorkLong } from '../../http/long-requests.ts'
import { waitOnPurpose } from '../../http/order/request-order.ts'
import { requesterOf } from '../../http/callers/requester.ts'
import type { FrontOptions } from './front.ts'

/** Prefers speed over size, as for all bodies. */
const GZIP = { level: 3 }

interface Upload {
  readonly chunks: AsyncIterable<Uint8Array>
  /** The expected size, if the request has a Content-Length and is not compressed. */
  readonly bytes: number | undefined
}

/** Matches multipart forms, which wrap the backup in extra lines that are not valid in a backup. */
const FORM = /^multipart\//i

/** Passes each body on as a stream, whatever its content type is: a backup is too large for memory. */
export function takeStreams(app: FastifyInstance): void {
  app.addHook('onRoute', (route) => {
    route.config = { ...route.config, streamsBody: true }
  })
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', (_request, payload, done) => {
    done(null, payload)
  })
}

/** Sends a backup of the whole catalog. Rejects with `unavailable`. */
export async function sendBackup(
  { log, mayBeStale = false }: FrontOptions & { readonly mayBeStale?: boolean },
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const file = await request.operations.catalog.backups.open({ mayBeStale })
  void reply.type(BACKUP_TYPE).header(HEADERS.revision, file.revision)
  void reply.header('vary', VARY)
  if (file.staleMs !== undefined) void reply.header(HEADERS.stale, file.staleMs)
  if (request.method === 'HEAD') {
    // The framework would read the whole backup and drop it.
    await file[Symbol.asyncDispose]()
    // An empty stream, since any other body would set a Content-Length.
    return reply.send(Readable.from([]))
  }
  waitOnPurpose(reply.raw)
  const lines = Readable.from(file.chunks)
  // The client may disconnect at any time.
  lines.once('close', () => {
    void file[Symbol.asyncDispose]()
  })
  const broke = (error: NodeJS.ErrnoException | null | undefined) => {
    if (error && error.code !== 'ERR_STREAM_PREMATURE_CLOSE') {
      log.error({ err: error }, 'failed to send a backup')
    }
  }
  if (!acceptsGzip(request.raw)) {
    lines.once('error', broke)
    return reply.send(lines)
  }
  void reply.header('content-encoding', 'gzip')
  return reply.send(pipeline(lines, createGzip(GZIP), broke))
}

interface RestoreFromOptions {
  readonly isDryRun?: boolean
  readonly withSelfRegistered?: boolean
  /** Restores only this subtree. */
  readonly ns?: string | undefined
}

type Restored = RestoreAnswer & Partial<SubtreeAnswer>

/**
 * Restores a backup from the request body, which `takeStreams` leaves unread, and logs the client
 * and the result. Rejects with the same errors as `Backups.restore`.
 */
export async function restoreFrom(
  options: FrontOptions,
  reply: FastifyReply,
  restore: RestoreFromOptions,
): Promise<Restored> {
  const { log } = options
  const { isDryRun = false, ns } = restore
  // The address is unknown once the client has disconnected, and the restore may outlast it.
  const fields = { ...requesterOf(reply.request.raw), isDryRun, ...(ns !== undefined && { ns }) }
  try {
    const answer = await restored(options, reply, restore)
    const { revision, generation, count: keys, replacedWrites, selfRegistered } = answer
    const content = { revision, generation, keys, replacedWrites, consulServices: selfRegistered }
    log.info({ ...fields, ...content }, isDryRun ? 'checked a backup' : 'restored a backup')
    if (answer.isEmptyOverData && !isDryRun) log.warn(fields, 'replaced data with an empty backup')
    return answer
  } catch (error) {
    const code = error instanceof RegistryError ? error.code : 'internal'
    log.warn({ ...fields, code }, 'refused to restore a backup')
    throw error
  }
}

async function restored(
  { limits }: FrontOptions,
  { request, raw }: FastifyReply,
  { isDryRun, withSelfRegistered, ns }: RestoreFromOptions,
): Promise<Restored> {
  waitOnPurpose(raw)
  const { chunks, bytes } = backupUpload(request, limits.restoreBodyMaxBytes)
  mayUploadLong(request.raw)
  try {
    const { catalog } = request.operations
    if (ns !== undefined) return await catalog.subtrees.restore(chunks, { ns, isDryRun })
    return await catalog.backups.restore(chunks, { isDryRun, withSelfRegistered, bytes })
  } finally {
    isLikeOthers(request.raw)
  }
}

/**
 * Returns the body of a restore as a stream. `bytesMax` limits both the compressed and the decompressed
 * size. Throws `limit_exceeded` and `unsupported_media_type` at once; other errors occur while reading.
 */
function backupUpload(request: FastifyRequest, bytesMax: number): Upload {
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

/**
 * Yields the request body. If the reader stops early, the connection stays open so that the error
 * can be sent.
 */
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
