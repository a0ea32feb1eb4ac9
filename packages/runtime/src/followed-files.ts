/**
 * Files that a process reads again when they change, even behind a replaced symbolic link. The
 * module polls, since change notifications are unreliable on the mounts that are typical for
 * configuration.
 *
 * @module
 */

import { readFile, stat } from 'node:fs/promises'
import { fileAdvice, invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import type { Actor } from './actors.ts'
import type { Clock } from './clock.ts'
import { isSystemError } from './errors.ts'
import type { Logger } from './logger.ts'
import { Pauses, type Reloads } from './reloads.ts'

const LOOK_EVERY_MS = 200
const FILE_MAX_BYTES = 8 * 1_024 * 1_024
const MISSING = 'missing'
/** Transient errors that say nothing about the file, so the next poll may succeed. */
const PASSING_ERRORS: ReadonlySet<unknown> = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'EIO'])

export interface FollowedFilesOptions<T> {
  /** For messages, such as `the access file`. */
  readonly what: string
  readonly paths: readonly string[]
  /**
   * Decodes a file. `name` is the start of an error message. Throws a `RegistryError` on failure.
   */
  readonly decode: (bytes: Uint8Array, name: string) => string
  /** Gets the text and the bytes of each path. Throws a `RegistryError` if they are unusable. */
  readonly parse: (texts: readonly string[], files: readonly Uint8Array[]) => T | Promise<T>
  /**
   * Decides whether a new version replaces the current one, and returns the value to use. Throws a
   * `RegistryError` to refuse it. Each poll calls the function again for a refused version, since
   * the answer may depend on the time.
   */
  readonly admit?: (next: T, current: T) => T
  /**
   * Makes a single file optional. This value is used while the file is missing, and until the file
   * has been usable once.
   */
  readonly fallback?: T
  readonly lookEveryMs?: number
  /** On a reload, changed files are read immediately, and an unusable version is read again. */
  readonly reloads?: Reloads | undefined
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
  /**
   * The fingerprints of the version that was read last, and of the version that the last poll saw.
   */
  #read: string
  #seen: string
  /** The version on disk, while `admit` refuses it. */
  #refused: { readonly version: T } | undefined

  /** Rejects with `invalid_argument` if the files are unusable, unless there is a `fallback`. */
  static async open<T>(options: FollowedFilesOptions<T>): Promise<FollowedFiles<T>> {
    const fingerprint = await fingerprintOf(options.paths)
    const { fallback } = options
    const files = new FollowedFiles(options, fallback ?? (await readFiles(options)), fingerprint)
    if (fallback !== undefined && fingerprint !== MISSING) await files.#load()
    return files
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
    const { clock, reloads, lookEveryMs = LOOK_EVERY_MS } = this.#options
    const pauses = new Pauses(clock, reloads)
    while (await pauses.sleep(lookEveryMs, signal)) {
      await (pauses.isReload ? this.#reload() : this.look())
    }
  }

  /**
   * Polls once. Reads a change only after two polls in a row have seen the same fingerprint, so
   * that the writer can finish.
   */
  async look(): Promise<void> {
    const before = this.#seen
    this.#seen = await fingerprintOf(this.#options.paths)
    if (this.#seen !== before) return
    if (this.#seen !== this.#read) await this.#load()
    else if (this.#refused) await this.#load(this.#refused)
  }

  async #reload(): Promise<void> {
    this.#seen = await fingerprintOf(this.#options.paths)
    if (this.#seen !== this.#read || this.problem !== undefined) await this.#load()
  }

  /**
   * Loads the version on disk. `known` is that version, already parsed, if `admit` refused it
   * before.
   */
  async #load(known?: { readonly version: T }): Promise<void> {
    const { what, log, admit = (next: T) => next } = this.#options
    const fallback = this.#seen === MISSING ? this.#options.fallback : undefined
    this.#read = this.#seen
    this.#refused = undefined
    try {
      this.#refused = known ?? { version: fallback ?? (await readFiles(this.#options)) }
      this.current = admit(this.#refused.version, this.current)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      const { message: reason, details } = error
      const isPassing = PASSING_ERRORS.has(details['cause'])
      const isLogged = known !== undefined || (isPassing && reason === this.problem)
      if (isPassing) this.#read = ''
      this.problem = reason
      if (!isLogged)
        log.warn({ what, reason }, 'cannot use a changed file; keeping the last good one')
      return
    }
    this.#refused = undefined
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
  const read = async (path: string) => {
    const bytes = await readBytes(what, path)
    return { bytes, text: decode(bytes, `${name} ${path}`) }
  }
  const files = await Promise.all(paths.map(read))
  return parse(
    files.map(({ text }) => text),
    files.map(({ bytes }) => bytes),
  )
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
      `Cannot read ${what} ${path} (${error.code}); ${fileAdvice(error.code, 'read')}.`,
      { path, cause: error.code ?? '' },
    )
  }
}

/** Returns a text that changes whenever a file is written, replaced, or gets other permissions. */
async function fingerprintOf(paths: readonly string[]): Promise<string> {
  const one = (path: string) =>
    stat(path, { bigint: true }).then(
      ({ ino, size, ctimeNs }) => `${ino} ${size} ${ctimeNs}`,
      (error) => (isSystemError(error) && error.code === 'ENOENT' ? MISSING : String(error)),
    )
  return (await Promise.all(paths.map(one))).join()
}
