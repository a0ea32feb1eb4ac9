/**
 * Files that a process reads again when they change, also behind a replaced symbolic link. It polls,
 * since notifications are unreliable on the mounts that are typical for configuration.
 *
 * @module
 */

import { readFile, stat } from 'node:fs/promises'
import { invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import type { Actor } from './actors.ts'
import type { Clock } from './clock.ts'
import type { Logger } from './logger.ts'
import { isSystemError } from './system-error.ts'

const LOOK_EVERY_MS = 200
const FILE_MAX_BYTES = 8 * 1_024 * 1_024

export interface FollowedFilesOptions<T> {
  /** For messages, such as `the access file`. */
  readonly what: string
  readonly paths: readonly string[]
  /** Turns a file into text. `name` starts a sentence. Throws a `RegistryError`. */
  readonly decode: (bytes: Uint8Array, name: string) => string
  /** Gets one text for each path. Throws a `RegistryError` if they are unusable. */
  readonly parse: (texts: readonly string[]) => T
  readonly lookEveryMs?: number
  readonly clock: Pick<Clock, 'sleep'>
  readonly log: Logger
}

export class FollowedFiles<T> implements Actor {
  /** The result of the last usable version. */
  current: T
  /** Why the files on disk are not in use; undefined if they are. */
  problem: string | undefined
  readonly #options: FollowedFilesOptions<T>
  readonly #listeners: ((current: T) => void)[] = []
  /** The fingerprints of the version that was read last, and of the last look. */
  #read: string
  #seen: string

  /** Rejects with `invalid_argument` if the files are unusable. */
  static async open<T>(options: FollowedFilesOptions<T>): Promise<FollowedFiles<T>> {
    const fingerprint = await fingerprintOf(options.paths)
    return new FollowedFiles(options, await readFiles(options), fingerprint)
  }

  private constructor(options: FollowedFilesOptions<T>, current: T, fingerprint: string) {
    this.#options = options
    this.current = current
    this.#read = fingerprint
    this.#seen = fingerprint
  }

  onChange(listener: (current: T) => void): void {
    this.#listeners.push(listener)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, lookEveryMs = LOOK_EVERY_MS } = this.#options
    while (await clock.sleep(lookEveryMs, signal)) await this.look()
  }

  /** Reads a change once two looks in a row have seen it, so that its writer can finish. */
  async look(): Promise<void> {
    const { what, paths, log } = this.#options
    const before = this.#seen
    this.#seen = await fingerprintOf(paths)
    if (this.#seen !== before || this.#seen === this.#read) return
    this.#read = this.#seen
    try {
      this.current = await readFiles(this.#options)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      this.problem = error.message
      log.warn(
        { what, reason: error.message },
        'cannot use a changed file; keeping the last good one',
      )
      return
    }
    this.problem = undefined
    log.info({ what }, 'loaded a changed file')
    for (const listener of this.#listeners) listener(this.current)
  }
}

/** Reads and parses files once. Rejects with `invalid_argument`. */
export async function readFiles<T>({
  what,
  paths,
  decode,
  parse,
}: Pick<FollowedFilesOptions<T>, 'what' | 'paths' | 'decode' | 'parse'>): Promise<T> {
  const name = what.charAt(0).toUpperCase() + what.slice(1)
  const read = async (path: string) => decode(await readBytes(what, path), `${name} ${path}`)
  return parse(await Promise.all(paths.map(read)))
}

async function readBytes(what: string, path: string): Promise<Uint8Array> {
  try {
    if ((await stat(path)).size > FILE_MAX_BYTES) {
      throw invalidArgument(`Cannot read ${what} ${path}: the limit is ${FILE_MAX_BYTES} bytes.`, {
        path,
      })
    }
    return await readFile(path)
  } catch (error) {
    if (!isSystemError(error)) throw error
    throw invalidArgument(
      `Cannot read ${what} ${path} (${error.code}); check its path and permissions.`,
      { path },
    )
  }
}

/** Returns a text that changes whenever a file is written, replaced, or gets other permissions. */
async function fingerprintOf(paths: readonly string[]): Promise<string> {
  const one = (path: string) =>
    stat(path, { bigint: true }).then(
      ({ ino, size, ctimeNs }) => `${ino} ${size} ${ctimeNs}`,
      String,
    )
  return (await Promise.all(paths.map(one))).join()
}
