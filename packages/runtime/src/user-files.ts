/**
 * Reads and writes the files that a user has named. Errors name the cause and say what to do.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import type { Readable } from 'node:stream'
import {
  fileAdvice,
  invalidArgument,
  isDiskFull,
  limitExceeded,
  RegistryError,
} from '@rollcall/protocol/errors'
import { isSystemError } from './errors.ts'
import { readUpTo } from './streams.ts'

/** Turns a system error of `read` into `invalid_argument`. */
export async function orUnreadable<Result>(
  path: string,
  read: () => Promise<Result>,
): Promise<Result> {
  try {
    return await read()
  } catch (error) {
    if (!isSystemError(error)) throw error
    const advice = fileAdvice(error.code, 'read')
    throw invalidArgument(`The file "${path}" cannot be read (${error.code}); ${advice}.`)
  }
}

/**
 * Turns a system error of `write` into `invalid_argument` if the path is at fault. A full or
 * failing disk and a closed pipe are not usage errors, so they get other error codes, and therefore
 * another exit code.
 */
export async function orUnwritable<Result>(
  name: string,
  write: () => Promise<Result>,
): Promise<Result> {
  try {
    return await write()
  } catch (error) {
    if (!isSystemError(error)) throw error
    const { code } = error
    const message = `Cannot write ${name} (${code}); ${fileAdvice(code, 'write')}.`
    if (isDiskFull(code)) throw new RegistryError('engine_full', message)
    if (code === 'EPIPE' || code === 'EIO') throw new RegistryError('unavailable', message)
    throw invalidArgument(message)
  }
}

/**
 * Returns a sentence of advice if an error may come from a read-only file system, and otherwise
 * undefined. In the sandbox of a systemd unit, most folders are read-only.
 */
export function readOnlyAdvice(error: unknown): string | undefined {
  if (!isSystemError(error)) return undefined
  // On a read-only file system, a recursive `mkdir` of Node.js fails with ENOENT.
  const isUncreatable = error.code === 'ENOENT' && error.syscall === 'mkdir'
  if (error.code !== 'EROFS' && !isUncreatable) return undefined
  return 'Under systemd, create the folder, add it to ReadWritePaths= with "systemctl edit", and restart the unit. Otherwise, check whether its disk is mounted read-only.'
}

/** Reads a whole file. Throws `limit_exceeded`, or `invalid_argument` if it cannot be read. */
export function readInputFile(path: string, maxBytes: number): Promise<Uint8Array> {
  return orUnreadable(path, () => readAll(createReadStream(path), maxBytes))
}

/** Reads a whole stream. Throws `limit_exceeded` as soon as the stream exceeds `maxBytes`. */
export async function readAll(stream: Readable, maxBytes: number): Promise<Uint8Array> {
  return await readUpTo(stream, maxBytes, (n) => limitExceeded('bytes of input', maxBytes, n))
}
