/**
 * Preserves the leading clock across a restart. The file stores the leading time together with the
 * wall time of the same moment, so that the next process can add the time that has passed. The file
 * exists only after an answer has used the leading clock, and earlier releases ignore it.
 *
 * @module
 */

import { join } from 'node:path'
import {
  isSystemError,
  LinkedSignal,
  tryJson,
  unlessMissing,
  untilAborted,
  type ClockAndLog,
  type Actor,
} from '@rollcall/runtime'
import { withFile, type DiskFile } from './disk.ts'
import { FOLLOW_MS } from '../constants.ts'
import type { LeadingClock } from '../leading-clock.ts'
import { PartReader } from '../record/part-reader.ts'
import { LAST_WALL_MS } from '../record/record-check.ts'
import { syncFolder, type WarmStartFiles } from './files.ts'

export interface LeadingFileOptions extends ClockAndLog {
  readonly files: WarmStartFiles
  readonly leading: LeadingClock
}

const FILE = 'leading-clock.json'
const FILE_MAX_BYTES = 256
const EVERY_MS = 10_000
/**
 * How long a process may have run after its last write. This is the assumed age of the file if the
 * wall clock has gone back.
 */
const UNWRITTEN_MS = 3 * EVERY_MS

export class LeadingFile implements Actor {
  readonly #options: LeadingFileOptions
  readonly #path: string
  #hasFailed = false

  constructor(options: LeadingFileOptions) {
    this.#options = options
    this.#path = join(options.files.folder, FILE)
  }

  /** Advances the leading clock past the answers of the earlier process. Rejects if the folder cannot be used. */
  async read(): Promise<void> {
    const { files, leading, clock, log } = this.#options
    const opening = files.disk.open(this.#path, 'r')
    const text = await unlessMissing(withFile(opening, (file) => this.#text(file)))
    if (text === undefined) return
    const fields = (tryJson(text) ?? {}) as Record<string, unknown>
    const reader = new PartReader()
    const leadingMs = reader.count(fields['leadingMs'], LAST_WALL_MS)
    const agoMs = clock.wallMs() - reader.count(fields['wallMs'], LAST_WALL_MS)
    if (!reader.isValid) {
      log.warn({ file: this.#path }, 'ignored a damaged file of the leading clock')
      return
    }
    leading.follow(leadingMs, agoMs < 0 ? UNWRITTEN_MS : agoMs)
    const aheadMs = leadingMs - clock.wallMs()
    if (aheadMs > FOLLOW_MS)
      log.info(
        { aheadMs },
        'the time in lists stays ahead of this clock, since clients have seen it',
      )
  }

  /** Writes regularly, at once after a leap, and a last time when `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { leading, clock } = this.#options
    while (!signal.aborted) {
      const leap = new AbortController()
      const unfollow = leading.leaps.add(() => leap.abort())
      using either = new LinkedSignal(signal, leap.signal)
      if (await this.#write()) await clock.sleep(EVERY_MS, either.signal)
      else await untilAborted(either.signal)
      unfollow()
    }
    await this.#write()
  }

  async #text(file: DiskFile): Promise<string> {
    const buffer = Buffer.alloc(FILE_MAX_BYTES)
    const { bytesRead } = await file.read({ buffer, position: 0 })
    return buffer.toString('utf8', 0, bytesRead)
  }

  /**
   * Writes the file. Returns false while there is no time to save. A disk error is only logged,
   * since the node can serve without the file.
   */
  async #write(): Promise<boolean> {
    const { leading, clock, log } = this.#options
    const leadingMs = leading.sharedMs()
    if (leadingMs === undefined) return false
    try {
      await this.#replace(JSON.stringify({ leadingMs, wallMs: clock.wallMs() }))
      this.#hasFailed = false
    } catch (error) {
      if (!isSystemError(error)) throw error
      if (!this.#hasFailed)
        log.warn({ reason: error.message }, 'could not write the file of the leading clock')
      this.#hasFailed = true
    }
    return true
  }

  async #replace(text: string): Promise<void> {
    const { files } = this.#options
    const unfinished = `${this.#path}.tmp`
    await withFile(files.disk.open(unfinished, 'w'), async (file) => {
      await file.appendFile(Buffer.from(`${text}\n`))
      await file.sync()
    })
    await files.disk.rename(unfinished, this.#path)
    await syncFolder(files)
  }
}
