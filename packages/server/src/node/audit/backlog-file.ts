/**
 * Keeps the unwritten lines of the audit log across a restart, in a file in the data folder. The
 * file name contains the number of lines, because a full disk still allows a rename. The lines
 * themselves are added when the node stops. So the next start knows how many lines were lost to a
 * crash or a full disk.
 *
 * @module
 */

import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { unlessRefused } from '@rollcall/runtime'

const PREFIX = 'audit-backlog-'
const NAME = new RegExp(`^${PREFIX}([1-9]\\d{0,8})$`)

export interface Backlog {
  /** Each line includes its line break. */
  readonly lines: readonly string[]
  readonly lost: number
}

export class BacklogFile {
  readonly #folder: string
  /** The number in the file name, or 0 while there is no file. */
  #count = 0

  constructor(folder: string) {
    this.#folder = folder
  }

  /** Returns what the previous run has left. The file remains until `note(0)` is called. */
  async read(): Promise<Backlog> {
    const names = (await unlessRefused(readdir(this.#folder))) ?? []
    this.#count = Math.max(0, ...names.map((name) => Number(NAME.exec(name)?.[1] ?? 0)))
    if (this.#count === 0) return { lines: [], lost: 0 }
    const text = (await unlessRefused(readFile(this.#pathOf(this.#count), 'utf8'))) ?? ''
    const lines = text
      .split('\n')
      .slice(0, -1)
      .map((line) => `${line}\n`)
    return { lines, lost: Math.max(0, this.#count - lines.length) }
  }

  /**
   * Records how many lines are waiting. If the disk refuses even that, the next call tries again.
   */
  async note(count: number): Promise<void> {
    if (count !== this.#count) await unlessRefused(this.#change(count))
  }

  /** Stores the lines. Returns false if they could not all be written. */
  async save(lines: readonly string[]): Promise<boolean> {
    await this.note(lines.length)
    if (lines.length === 0) return true
    const options = { mode: 0o600, flush: true }
    const writing = writeFile(this.#pathOf(this.#count || lines.length), lines.join(''), options)
    return (await unlessRefused(writing.then(() => true))) ?? false
  }

  async #change(count: number): Promise<void> {
    const from = this.#pathOf(this.#count)
    const to = this.#pathOf(count)
    if (count === 0) await rm(from, { force: true })
    else if (this.#count > 0) await rename(from, to)
    else await writeFile(to, '', { mode: 0o600 })
    this.#count = count
  }

  #pathOf(count: number): string {
    return join(this.#folder, PREFIX + count)
  }
}
