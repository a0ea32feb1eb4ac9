/**
 * Keeps the last uses of tokens in `<data>/token-uses.ndjson`, one note per line, so that a restart
 * does not make a token look unused. The hashes of removed tokens have a line too.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import {
  isSystemError,
  tryJson,
  unlessRefused,
  type Actor,
  type Clock,
  type Logger,
} from '@rollcall/runtime'
import { replaceFile } from '@rollcall/runtime/replace-file'
import type { TokenNote, TokenUses } from '../../security/index.ts'

interface FileLocation {
  /** The data folder. */
  readonly folder: string
  readonly log: Logger
}

interface TokenUseFileOptions extends FileLocation {
  readonly uses: TokenUses
  readonly clock: Pick<Clock, 'sleep' | 'monotonicMs'>
}

type Line = Partial<TokenNote> & Pick<TokenNote, 'hash'>

const FILE_NAME = 'token-uses.ndjson'
/**
 * After a failed write, the previous file is renamed to this. Its uses are outdated, so only its
 * hashes are read.
 */
const OUTDATED_NAME = 'token-uses.outdated'
const LOOK_EVERY_MS = 200
/**
 * The pause after a write is this many times its duration. So with very many tokens, writing takes
 * at most a tenth of the time.
 */
const REST_FACTOR = 10
const REST_MAX_MS = 5_000
const CHUNK_LENGTH = 65_536

export class TokenUseFile implements Actor {
  /** Whether the last write has succeeded. */
  isStored = true
  readonly #options: TokenUseFileOptions
  readonly #path: string

  constructor(options: TokenUseFileOptions) {
    this.#options = options
    this.#path = join(options.folder, FILE_NAME)
  }

  /**
   * Loads the notes from the file. The note of a token starts afresh if its line is missing or
   * damaged.
   */
  async read(): Promise<void> {
    const { uses } = this.#options
    for await (const line of linesOf(this.#options)) {
      if (isNote(line)) uses.restore(line)
      uses.noteEarlier(line.hash)
    }
  }

  /** Writes the file after the notes have changed, and once more when `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { uses, clock } = this.#options
    let written = 0
    let restMs = 0
    while (await clock.sleep(Math.max(LOOK_EVERY_MS, restMs), signal)) {
      uses.noteOpen()
      const { version } = uses
      const startMs = clock.monotonicMs()
      if (version !== written) await this.#write()
      if (this.isStored) written = version
      const tookMs = clock.monotonicMs() - startMs
      restMs = this.isStored ? Math.min(REST_FACTOR * tookMs, REST_MAX_MS) : REST_MAX_MS
    }
    await this.#write()
  }

  async #write(): Promise<void> {
    const path = this.#path
    const outdated = join(this.#options.folder, OUTDATED_NAME)
    try {
      await replaceFile(path, this.#chunks())
      await rm(outdated, { force: true })
      this.isStored = true
    } catch (error) {
      if (!isSystemError(error)) throw error
      if (this.isStored)
        this.#options.log.warn(
          { path, reason: error.message },
          'could not store the uses of tokens',
        )
      this.isStored = false
      // After a restart, the old file would claim that nobody has used a token since it was written.
      await unlessRefused(rename(path, outdated).catch(() => rm(path)))
    }
  }

  *#chunks(): Iterable<string> {
    const { removed, notes } = this.#options.uses
    let chunk = [...removed].map((hash) => `${JSON.stringify({ hash })}\n`).join('')
    for (const note of notes.values()) {
      chunk += `${JSON.stringify(note)}\n`
      if (chunk.length < CHUNK_LENGTH) continue
      yield chunk
      chunk = ''
    }
    yield chunk
  }
}

/** Returns whether this hash was in the node's access file at any time before the current start. */
export async function isInTokenUseFile(hash: string, location: FileLocation): Promise<boolean> {
  for await (const line of linesOf(location)) if (line.hash === hash) return true
  return false
}

async function* linesOf({ folder, log }: FileLocation): AsyncIterable<Line> {
  for await (const { hash } of linesOfFile(join(folder, OUTDATED_NAME), log)) yield { hash }
  yield* linesOfFile(join(folder, FILE_NAME), log)
}

/** Omits damaged lines. */
async function* linesOfFile(path: string, log: Logger): AsyncIterable<Line> {
  const stream = createReadStream(path)
  try {
    for await (const text of createInterface(stream)) {
      const line = tryJson(text) as Partial<TokenNote> | null | undefined
      if (typeof line?.hash === 'string') yield { ...line, hash: line.hash }
    }
  } catch (error) {
    if (!isSystemError(error)) throw error
    if (error.code === 'ENOENT') return
    log.warn({ path, reason: error.message }, 'could not read the uses of tokens')
  } finally {
    stream.destroy()
  }
}

function isNote(line: Line): line is TokenNote {
  const sightings = [line.use, line.refusal].filter((one) => one !== undefined)
  return (
    Number.isInteger(line.sinceMs) &&
    sightings.every((one) => Number.isInteger(one?.at) && typeof one.node === 'string')
  )
}
