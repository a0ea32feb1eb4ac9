/**
 * Keeps the journal in the data folder. Each write appends the changed records, and the last line of
 * a record counts. Only `hosts` continues the earlier lines, since it can grow for an hour.
 *
 * @module
 */

import { appendFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Slices, tryJson, unlessMissing, type Clock } from '@rollcall/runtime'
import { replaceFile } from '@rollcall/runtime/replace-file'
import { Type, type Static } from 'typebox'
import { Check } from 'typebox/value'
import type { Journal } from './journal.ts'
import { ChangeRecord } from './record.ts'

const Time = Type.Integer({ minimum: 0, maximum: 8.64e15 })

/** A time in which the node has not recorded the changes of some sources. */
const Interruption = Type.Object({
  cause: Type.Enum(['stopped', 'restored', 'compacted', 'absent']),
  fromMs: Time,
  toMs: Time,
})
export type Interruption = Static<typeof Interruption>

/** The last line of each write. */
const State = Type.Object({
  savedAtMs: Time,
  completeSince: Type.Object({ instances: Time, keys: Time, leases: Time }),
  interruptions: Type.Array(Interruption),
})
export type JournalState = Static<typeof State>

const NAME = 'changes.ndjson'
/** The file is rewritten when it has this many bytes more than twice the journal. */
const SLACK_BYTES = 1_048_576
const NEWLINE = 0x0a
/** Parsing or encoding a record costs as much as this many simple steps. */
const STEPS_PER_RECORD = 16

export class JournalFile {
  readonly #path: string
  readonly #clock: Clock
  /** Infinite after a failed read or write, so that the next write replaces the file. */
  #bytes = 0
  /** For each record, the length of `hosts` in the file. */
  #storedHosts = new WeakMap<ChangeRecord, number>()

  constructor(folder: string, clock: Clock) {
    this.#path = join(folder, NAME)
    this.#clock = clock
  }

  /**
   * Loads the records into a journal, and returns the last state. A line that cannot be read moves
   * `completeSince` to the next state.
   */
  async read(journal: Journal): Promise<JournalState | undefined> {
    this.#bytes = Infinity
    const bytes = (await unlessMissing(readFile(this.#path))) ?? Buffer.alloc(0)
    const slices = new Slices(this.#clock)
    let state: JournalState | undefined
    let isDamaged = false
    let damagedMs = 0
    for (let at = 0, end = bytes.indexOf(NEWLINE); end !== -1; end = bytes.indexOf(NEWLINE, at)) {
      const line = tryJson(bytes.toString('utf8', at, end))
      at = end + 1
      if (Check(ChangeRecord, line)) journal.load(continued(journal.records.get(line.id), line))
      else if (Check(State, line)) {
        state = line
        if (isDamaged) damagedMs = line.savedAtMs
        isDamaged = false
      } else isDamaged = true
      if (slices.isOver(STEPS_PER_RECORD)) await slices.pause()
    }
    // A killed process may have left half a line, to which nothing can be appended.
    this.#bytes = bytes.length === 0 || bytes.at(-1) === NEWLINE ? bytes.length : Infinity
    if (!state) return undefined
    const since = state.completeSince
    for (const source of ['instances', 'keys', 'leases'] as const)
      since[source] = Math.max(since[source], damagedMs)
    return state
  }

  /** Rejects with the error of the system. Calls must not overlap. */
  async write(journal: Journal, state: JournalState): Promise<void> {
    const bytes = this.#bytes
    const isWhole = bytes > 2 * journal.heldBytes + SLACK_BYTES
    const records = [...(isWhole ? journal.records.values() : journal.unsaved)]
    journal.unsaved.clear()
    if (isWhole) this.#storedHosts = new WeakMap()
    const slices = new Slices(this.#clock)
    const chunks: Buffer[] = []
    for (const record of records) {
      chunks.push(lineOf(this.#withNewHosts(record)))
      if (slices.isOver(STEPS_PER_RECORD)) await slices.pause()
    }
    const content = Buffer.concat([...chunks, lineOf(state)])
    this.#bytes = Infinity
    if (isWhole) await replaceFile(this.#path, content)
    else await appendFile(this.#path, content, { mode: 0o600 })
    this.#bytes = content.length + (isWhole ? 0 : bytes)
  }

  #withNewHosts(record: ChangeRecord): ChangeRecord {
    const { hosts } = record
    if (hosts === undefined) return record
    const stored = this.#storedHosts.get(record)
    this.#storedHosts.set(record, hosts.length)
    return stored === undefined ? record : { ...record, hosts: hosts.slice(stored) }
  }
}

function continued(earlier: ChangeRecord | undefined, line: ChangeRecord): ChangeRecord {
  return earlier?.hosts ? { ...line, hosts: earlier.hosts + (line.hosts ?? '') } : line
}

function lineOf(value: ChangeRecord | JournalState): Buffer {
  return Buffer.from(`${JSON.stringify(value)}\n`)
}
