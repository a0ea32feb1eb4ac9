/**
 * Turns the errors of the file system into errors that name the cause and say what to do.
 *
 * @module
 */

import { fileAdvice, invalidArgument, isDiskFull, RegistryError } from '@rollcall/protocol'
import { isSystemError } from '@rollcall/runtime'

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
