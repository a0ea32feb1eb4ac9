/**
 * Appends to the daily metrics files in a folder, and enforces the folder's age and size limits. An
 * append that was interrupted by a crash can be undone. The caller holds the folder's lock, and
 * numbers the commits.
 *
 * @module
 */

import {
  appendFileSync,
  closeSync,
  fdatasyncSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { byteText } from '@rollcall/protocol'
import { compareText, fieldOf, itemsOf, tryJson, type Logger } from '@rollcall/runtime'
import { dayFileName, dayFileOf, dayOf, type DayFile } from '@rollcall/sentinel'

export interface FolderSettings {
  readonly path: string
  readonly keepMs: number
  readonly maxBytes: number
}

/** Lines for a file of one day. */
export interface Addition {
  readonly day: string
  readonly isLoss: boolean
  readonly text: string
}

interface SizedFile extends DayFile {
  readonly name: string
  readonly bytes: number
}

/**
 * The undo file. It records the number of the last commit that was started, and the sizes of its
 * files before that commit.
 */
const UNDO = '.undo'
/**
 * A day gets another file when its file reaches a tenth of the size limit, so that enforcing the
 * limit deletes only part of the data.
 */
const PARTS_OF_LIMIT = 10
const NEWLINE = 0x0a

export class DayFolder {
  readonly #settings: FolderSettings
  readonly #log: Logger

  constructor(settings: FolderSettings, log: Logger) {
    this.#settings = settings
    this.#log = log
  }

  /** Removes what was appended for `commit`, which has not been completed. */
  undo(commit: number): void {
    if (this.#sizeOf(UNDO) === 0) return
    const begun = tryJson(readFileSync(this.#pathOf(UNDO), 'utf8'))
    if (fieldOf(begun, 'commit') !== commit) return
    for (const [name, bytes] of itemsOf(fieldOf(begun, 'sizes')) as [string, number][]) {
      if (dayFileOf(name) && this.#sizeOf(name) > bytes) truncateSync(this.#pathOf(name), bytes)
    }
    rmSync(this.#pathOf(UNDO))
  }

  /** Deletes the files beyond the limits, and returns when the additions are on disk. */
  append(additions: readonly Addition[], at: { commit: number; nowMs: number }): void {
    const addedBytes = additions.reduce((sum, { text }) => sum + Buffer.byteLength(text), 0)
    const kept = this.#prune(at.nowMs, addedBytes)
    if (additions.length === 0) return
    const writes = additions.map((addition) => ({ ...addition, ...this.#fileFor(addition, kept) }))
    const sizes = writes.map(({ name, bytes }) => [name, bytes])
    this.#durably(UNDO, 'w', (fd) =>
      writeFileSync(fd, JSON.stringify({ commit: at.commit, sizes })),
    )
    for (const { name, bytes, text } of writes) {
      this.#durably(name, 'a+', (fd) =>
        appendFileSync(fd, endsLine(fd, bytes) ? text : `\n${text}`),
      )
    }
  }

  #fileFor(
    { day, isLoss }: Addition,
    files: readonly SizedFile[],
  ): { name: string; bytes: number } {
    const last = files.findLast((file) => file.day === day && (file.part === 'lost') === isLoss)
    if (!last) return { name: dayFileName({ day, part: isLoss ? 'lost' : 0 }), bytes: 0 }
    if (last.part === 'lost' || last.bytes < this.#settings.maxBytes / PARTS_OF_LIMIT) return last
    return { name: dayFileName({ day, part: last.part + 1 }), bytes: 0 }
  }

  /**
   * Deletes the files beyond the age and size limits. Returns the remaining files, oldest first.
   */
  #prune(nowMs: number, addedBytes: number): SizedFile[] {
    const { path, keepMs, maxBytes } = this.#settings
    const files = readdirSync(path).flatMap((name) => {
      const file = dayFileOf(name)
      return file ? [{ ...file, name, bytes: this.#sizeOf(name) }] : []
    })
    const rank = ({ part }: DayFile): number => (part === 'lost' ? Number.MAX_SAFE_INTEGER : part)
    files.sort((a, b) => compareText(a.day, b.day) || rank(a) - rank(b))
    const firstDay = dayOf(Math.max(0, nowMs - keepMs))
    let total = files.reduce((sum, { bytes }) => sum + bytes, addedBytes)
    return files.filter(({ day, name, bytes }) => {
      if (day >= firstDay && total <= maxBytes) return true
      rmSync(this.#pathOf(name), { force: true })
      total -= bytes
      const reason = `The folder may have ${byteText(maxBytes)}. To keep more, raise --max-size.`
      if (day >= firstDay) this.#log.warn({ file: name, reason }, `deleted ${name} early`)
      return false
    })
  }

  #durably(name: string, flags: string, write: (fd: number) => void): void {
    const fd = openSync(this.#pathOf(name), flags)
    try {
      write(fd)
      fdatasyncSync(fd)
    } finally {
      closeSync(fd)
    }
  }

  #sizeOf(name: string): number {
    return statSync(this.#pathOf(name), { throwIfNoEntry: false })?.size ?? 0
  }

  #pathOf(name: string): string {
    return join(this.#settings.path, name)
  }
}

/**
 * Whether the file ends with a newline. Another program may have left half a line, which would
 * corrupt the next line.
 */
function endsLine(fd: number, bytes: number): boolean {
  const last = Buffer.alloc(1, NEWLINE)
  if (bytes > 0) readSync(fd, last, 0, 1, bytes - 1)
  return last[0] === NEWLINE
}
