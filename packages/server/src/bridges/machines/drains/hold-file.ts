/**
 * Keeps a copy of the holds in the data folder. A node that starts without a majority accepts
 * registrations before it can read the catalog, and applies this copy meanwhile.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import {
  isSystemError,
  tryOr,
  withoutRepeats,
  type Actor,
  type ClockAndLog,
} from '@rollcall/runtime'
import { replaceFile } from '@rollcall/runtime/replace-file'
import type { Catalog, StoredDrain } from '../../../catalog/index.ts'
import type { Holds } from './holds.ts'

export interface HoldFileOptions extends ClockAndLog {
  /** The data folder. */
  readonly folder: string
  readonly catalog: Pick<Catalog, 'drainedMachines' | 'readNow'>
  readonly holds: Pick<Holds, 'noteApplied'>
}

const NAME = 'holds.json'
const SAVE_EVERY_MS = 1_000

export class HoldFile implements Actor {
  readonly #options: HoldFileOptions
  readonly #path: string
  /** The holds in the file; undefined until this process has written it. */
  #saved: readonly StoredDrain[] | undefined

  /** Reads the file at once. A missing or damaged file counts as empty. */
  constructor(options: HoldFileOptions) {
    this.#options = options
    this.#path = join(options.folder, NAME)
    const holds = tryOr<unknown>([], () => JSON.parse(readFileSync(this.#path, 'utf8')))
    const assumed = options.catalog.drainedMachines.assume(Array.isArray(holds) ? holds : [])
    // The previous process may have drained instances with them.
    for (const hold of assumed) options.holds.noteApplied(hold)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options
    const log = withoutRepeats(this.#options.log, clock)
    let isRunning: boolean
    do {
      isRunning = await clock.sleep(SAVE_EVERY_MS, signal)
      await this.save().catch((error: unknown) => {
        if (!isSystemError(error)) throw error
        log.warn({ path: this.#path, reason: error.message }, 'cannot save the holds of machines')
      })
    } while (isRunning)
  }

  /** Writes the file if the holds have changed. */
  async save(): Promise<void> {
    const { catalog } = this.#options
    if (!catalog.readNow()) return
    const holds = [...catalog.drainedMachines.records.all()].filter(
      ({ holdUntilMs }) => holdUntilMs !== undefined,
    )
    const saved = this.#saved
    if (saved?.length === holds.length && holds.every((hold, at) => hold === saved[at])) return
    if (holds.length > 0) await replaceFile(this.#path, JSON.stringify(holds))
    else await rm(this.#path, { force: true })
    this.#saved = holds
  }
}
