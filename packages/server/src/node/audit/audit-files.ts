/**
 * The four files of an audit log. Each holds up to a quarter of the limit.
 *
 *     FILE ─▶ FILE.old ─ only its changes ─▶ FILE.changes ─▶ FILE.changes.old ─▶ deleted
 *
 * So lines about refusals never push out a line about a change. In the last file, each principal
 * keeps a fair share of the space. Every write opens FILE by its name, so another program may move
 * or truncate that file at any time.
 *
 * @module
 */

import { mkdir, open, rename, rm, stat, type FileHandle } from 'node:fs/promises'
import { dirname } from 'node:path'
import { fileAdvice, invalidArgument, isDiskFull, RegistryError } from '@rollcall/protocol'
import { isSystemError, Serial, unlessMissing, unlessRefused } from '@rollcall/runtime'
import { syncFolder } from '@rollcall/runtime/replace-file'
import type { AuditSearch, FoundLine } from '../../security/index.ts'
import type { AuditSink } from './audit-log.ts'
import { isLineOfChange } from './line.ts'
import { linesOf, newestLines } from './read-lines.ts'

const PIECE_MAX_LENGTH = 1_048_576
const NEWLINE = 0x0a

export class AuditFiles implements AuditSink {
  readonly name: string
  readonly pieceLength: number
  readonly #fileMaxBytes: number
  readonly #old: string
  readonly #changes: string
  readonly #oldChanges: string
  /**
   * Serialises opening and rotation, because a reader must not open the files while they are being
   * renamed.
   */
  readonly #serial = new Serial()
  /** Whether the previous run may have left a partial line. */
  #mayBeTorn = true

  /** Rejects with `invalid_argument` if the file cannot be used, except when the disk is full. */
  static async open(path: string, maxBytes: number): Promise<AuditFiles> {
    try {
      await mkdir(dirname(path), { recursive: true, mode: 0o700 })
      if ((await unlessMissing(stat(path)))?.isFile() === false) {
        throw invalidArgument(
          `The audit log ${path} is not a regular file; name a file, or stdout.`,
        )
      }
      await using file = await open(path, 'a+', 0o600)
      await endLine(file)
    } catch (error) {
      if (!isSystemError(error)) throw error
      if (!isDiskFull(error.code)) {
        const message = `Cannot write the audit log ${path} (${error.code}); ${fileAdvice(error.code, 'write')}.`
        throw invalidArgument(message, { path })
      }
    }
    return new AuditFiles(path, maxBytes)
  }

  private constructor(path: string, maxBytes: number) {
    this.name = path
    this.#fileMaxBytes = maxBytes / 4
    // A character takes up to three bytes.
    this.pieceLength = Math.min(PIECE_MAX_LENGTH, this.#fileMaxBytes / 8)
    // The suffixes are not numbers, because logrotate uses numbers.
    this.#old = `${path}.old`
    this.#changes = `${path}.changes`
    this.#oldChanges = `${path}.changes.old`
  }

  async write(bytes: Buffer): Promise<number> {
    if ((await sizeOf(this.name)) + bytes.length > this.#fileMaxBytes)
      await this.#serial.run(() => this.#rotate())
    await using file = await open(this.name, 'a+', 0o600)
    if (this.#mayBeTorn) await endLine(file)
    this.#mayBeTorn = false
    const { bytesWritten } = await file.write(bytes)
    await file.datasync()
    return bytesWritten
  }

  async search(search: AuditSearch): Promise<FoundLine[]> {
    const files: FileHandle[] = []
    try {
      await this.#serial.run(async () => {
        for (const path of [this.name, this.#old, this.#changes, this.#oldChanges]) {
          const file = await unlessMissing(open(path, 'r'))
          if (file) files.push(file)
        }
      })
      return await newestLines(files, search)
    } catch (error) {
      if (!isSystemError(error)) throw error
      const message = `Cannot read the audit log (${error.message}); check its disk and permissions.`
      throw new RegistryError('unavailable', message, { cause: error })
    } finally {
      await Promise.all(files.map((file) => file.close()))
    }
  }

  async #rotate(): Promise<void> {
    await this.#keepChanges()
    await rm(this.#old, { force: true })
    await unlessMissing(rename(this.name, this.#old))
  }

  /** Appends the change lines of FILE.old to FILE.changes, either all or none. */
  async #keepChanges(): Promise<void> {
    await using old = await unlessMissing(open(this.#old, 'r'))
    if (!old) return
    let bytes = 0
    for await (const text of changesOf(old)) bytes += Buffer.byteLength(text)
    if (bytes === 0) return
    if ((await sizeOf(this.#changes)) + bytes > this.#fileMaxBytes) await this.#archive()
    await using kept = await open(this.#changes, 'a+', 0o600)
    await endLine(kept)
    const { size } = await kept.stat()
    try {
      for await (const text of changesOf(old)) await kept.appendFile(text)
      await kept.datasync()
    } catch (error) {
      await kept.truncate(size)
      throw error
    }
  }

  /**
   * Merges FILE.changes into FILE.changes.old. If the disk has no room for the temporary file,
   * FILE.changes replaces FILE.changes.old.
   */
  async #archive(): Promise<void> {
    const merged = `${this.#oldChanges}.new`
    try {
      await using older = await unlessMissing(open(this.#oldChanges, 'r'))
      await using newer = await unlessMissing(open(this.#changes, 'r'))
      await using target = await open(merged, 'w', 0o600)
      const files = [older, newer].filter((file) => file !== undefined)
      for await (const text of fairShareOf(files, this.#fileMaxBytes)) await target.appendFile(text)
      await target.datasync()
    } catch (error) {
      if (!isSystemError(error)) throw error
      await rm(merged, { force: true })
      await unlessMissing(rename(this.#changes, this.#oldChanges))
      return
    }
    await rename(merged, this.#oldChanges)
    // The merged file must be on the disk before its source is deleted. If the flush fails, the
    // source is deleted anyway, since a second merge would repeat its lines.
    await unlessRefused(syncFolder(dirname(merged)))
    await rm(this.#changes, { force: true })
  }
}

async function* changesOf(file: FileHandle): AsyncIterable<string> {
  for await (const lines of linesOf(file)) {
    const changes = lines.filter(isLineOfChange)
    if (changes.length > 0) yield `${changes.join('\n')}\n`
  }
}

/** Terminates a line that a crash has torn, so that it does not corrupt the next line. */
async function endLine(file: FileHandle): Promise<void> {
  const { size } = await file.stat()
  if (size === 0) return
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, size - 1)
  if (buffer[0] !== NEWLINE) await file.appendFile('\n')
}

async function sizeOf(path: string): Promise<number> {
  return (await unlessMissing(stat(path)))?.size ?? 0
}

/**
 * Matches the principal of a line. The fields before it contain only names that need no escapes.
 */
const PRINCIPAL = /,"principal":"([^"]*)"/

/**
 * Shortens an archive at the expense of the principals whose lines take the most bytes, so that one
 * principal's writes cannot push the lines of the others out of the audit log.
 *
 * Yields at most `maxBytes` of the lines, in their order. Each principal keeps its newest lines.
 */
async function* fairShareOf(files: readonly FileHandle[], maxBytes: number): AsyncIterable<string> {
  const left = new Map<string | undefined, number>()
  const count = (line: string, sign: 1 | -1): number => {
    const principal = PRINCIPAL.exec(line)?.[1]
    const before = left.get(principal) ?? 0
    left.set(principal, before + sign * (Buffer.byteLength(line) + 1))
    return before
  }
  for (const file of files) {
    for await (const lines of linesOf(file)) for (const line of lines) count(line, 1)
  }
  const share = shareOf([...left.values()], maxBytes)
  for (const file of files) {
    for await (const lines of linesOf(file)) {
      yield lines.map((line) => (count(line, -1) <= share ? `${line}\n` : '')).join('')
    }
  }
}

/** Returns the largest cap on each size at which all sizes together fit into `maxBytes`. */
function shareOf(sizes: number[], maxBytes: number): number {
  let room = maxBytes
  for (const [at, size] of sizes.sort((a, b) => a - b).entries()) {
    const share = room / (sizes.length - at)
    if (size > share) return share
    room -= size
  }
  return Infinity
}
