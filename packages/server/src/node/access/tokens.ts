/**
 * Connects the parts that know about static tokens: their last uses, and the gauge of their dates.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import { rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { isSystemError, tryJson, type Actor, type Clock, type Logger } from '@rollcall/runtime'
import { Principals, type PrincipalsOptions } from '../../bridges/index.ts'
import type { Config } from '../../config/index.ts'
import { TokenUses, type TokenNote } from '../../security/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import type { AccessFile } from './access.ts'
import { datedTokens } from '../checks/access.ts'

export interface TokenParts extends Pick<PrincipalsOptions, 'shares' | 'cluster'> {
  readonly config: Pick<Config, 'id'>
  readonly folder: string
  readonly access: AccessFile | undefined
  readonly metrics: Pick<Metrics, 'tokenExpiry'>
  readonly clock: Clock
  readonly log: Logger
}

export interface Tokens {
  readonly tokenUses: TokenUses
  readonly principals: Principals
  /** Empty without an access file. */
  readonly actors: readonly Actor[]
}

/** The principals with the earliest dates. */
const SERIES_MAX = 100

export async function openTokens(parts: TokenParts): Promise<Tokens> {
  const { config, access: file, metrics, clock } = parts
  const uses = new TokenUses({ node: config.id, file, clock })
  const stored = new TokenUseFile({ ...parts, uses })
  if (file) await stored.read()
  const isStored = () => stored.isStored
  const principals = new Principals({ ...parts, node: config.id, file, uses, isStored })
  metrics.tokenExpiry.collect(() => {
    const first = new Map<string, number>()
    for (const { principal, endsAtMs } of file ? datedTokens(file.current) : []) {
      if (first.size === SERIES_MAX) break
      if (!first.has(principal.name)) first.set(principal.name, endsAtMs / 1_000)
    }
    return first
  })
  return { tokenUses: uses, principals, actors: file ? [stored, principals] : [] }
}

interface TokenUseFileOptions {
  /** The data folder. */
  readonly folder: string
  readonly uses: TokenUses
  readonly clock: Pick<Clock, 'sleep' | 'monotonicMs'>
  readonly log: Logger
}

const LOOK_EVERY_MS = 200
/** With very many tokens, writing takes at most a tenth of the time. */
const REST_FACTOR = 10
const REST_MAX_MS = 5_000
const CHUNK_LENGTH = 65_536

/**
 * Keeps the last uses of tokens in `<data>/token-uses.ndjson`, one note per line, so that a restart
 * does not make a token look unused.
 */
class TokenUseFile implements Actor {
  /** Whether the last write has succeeded. */
  isStored = true
  readonly #options: TokenUseFileOptions
  readonly #path: string

  constructor(options: TokenUseFileOptions) {
    this.#options = options
    this.#path = join(options.folder, 'token-uses.ndjson')
  }

  /** The notes of a token begin anew if its line is missing or damaged. */
  async read(): Promise<void> {
    const { uses, log } = this.#options
    try {
      for await (const line of createInterface(createReadStream(this.#path))) {
        const note = tryJson(line) as Partial<TokenNote> | null | undefined
        if (isNote(note)) uses.restore(note)
      }
    } catch (error) {
      if (!isSystemError(error)) throw error
      if (error.code === 'ENOENT') return
      log.warn({ path: this.#path, reason: error.message }, 'could not read the uses of tokens')
    }
  }

  /** Writes the file after news, and when `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { uses, clock } = this.#options
    let [written, restMs] = [0, 0]
    while (await clock.sleep(Math.max(LOOK_EVERY_MS, restMs), signal)) {
      uses.noteOpen()
      const [{ version }, startMs] = [uses, clock.monotonicMs()]
      if (version !== written) await this.#write()
      if (this.isStored) written = version
      const tookMs = clock.monotonicMs() - startMs
      restMs = this.isStored ? Math.min(REST_FACTOR * tookMs, REST_MAX_MS) : REST_MAX_MS
    }
    await this.#write()
  }

  async #write(): Promise<void> {
    const path = this.#path
    try {
      await writeFile(`${path}.new`, this.#chunks(), { mode: 0o600, flush: true })
      await rename(`${path}.new`, path)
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
      await Promise.allSettled([rm(path), rm(`${path}.new`)])
    }
  }

  *#chunks(): Iterable<string> {
    let chunk = ''
    for (const note of this.#options.uses.notes.values()) {
      chunk += `${JSON.stringify(note)}\n`
      if (chunk.length < CHUNK_LENGTH) continue
      yield chunk
      chunk = ''
    }
    yield chunk
  }
}

function isNote(note: Partial<TokenNote> | null | undefined): note is TokenNote {
  const sightings = [note?.use, note?.refusal].filter((one) => one !== undefined)
  return (
    typeof note?.hash === 'string' &&
    Number.isInteger(note.sinceMs) &&
    sightings.every((one) => Number.isInteger(one?.at) && typeof one.node === 'string')
  )
}
