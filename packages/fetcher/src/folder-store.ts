/**
 * The store for `--store DIR`. Beside the metrics files, the folder holds the log position of each
 * machine, and a commit changes both or neither. The positions are in LMDB. Its write transaction
 * also locks out other fetchers, and is released if the process is killed.
 *
 * @module
 */

import { existsSync, mkdirSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import {
  capitalized,
  fileAdvice,
  invalidArgument,
  isDiskFull,
  RegistryError,
} from '@rollcall/protocol'
import { isSystemError, messageOf } from '@rollcall/runtime'
import { readOnlyAdvice } from '@rollcall/runtime/user-files'
import { networkDiskOf } from '@rollcall/runtime/network-disk'
import { open, type Database, type RootDatabase } from 'lmdb'
import { DayFolder, type FolderSettings } from './day-folder.ts'
import { additionsOf, type MachineBatch } from './day-rows.ts'
import { Outbox, type OutboxParts } from './outbox.ts'
import {
  isAfter,
  type FetchedMachine,
  type MachineWriter,
  type Progress,
  type Store,
} from './store.ts'

interface Write extends MachineBatch {
  /** The machine's progress before the batch. Undefined for the first batch of a new machine. */
  readonly from: Progress | undefined
}

const POSITIONS = '.positions'
const COMMITS = 'commits'
const COLLECTING = { collectMs: 250, fullSize: 50_000, atOnce: 1 }
const TIDY_EVERY_MS = 3_600_000
/**
 * A machine's position is deleted after this time. No Sentinel log reaches this far back, unless
 * its machine is idle.
 */
const FORGET_AFTER_MS = 30 * 86_400_000
const FIRST_BYTES = 256 * 1_024

export class FolderStore implements Store {
  readonly name: string
  readonly #parts: OutboxParts
  readonly #folder: DayFolder
  readonly #root: RootDatabase
  readonly #positions: Database<Progress, string>
  readonly #counts: Database<number, string>
  /**
   * Batches the writes. A commit returns the writes that it skipped because another fetcher had
   * already stored those seconds.
   */
  readonly #outbox: Outbox<Write, ReadonlySet<Write>>
  #cancelTidying = (): void => {}

  /** Throws `invalid_argument` if the folder cannot be written. */
  constructor(settings: FolderSettings, parts: OutboxParts) {
    const { path } = settings
    this.name = path
    this.#parts = parts
    this.#folder = new DayFolder(settings, parts.log)
    try {
      prepare(path)
      const options = { noSubdir: true, encoding: 'json', overlappingSync: false } as const
      this.#root = open({ path: join(path, POSITIONS), ...options })
      this.#positions = this.#root.openDB({ name: 'positions' })
      this.#counts = this.#root.openDB({ name: 'counts' })
    } catch (error) {
      const advice =
        isSystemError(error) && isDiskFull(error.code)
          ? `${capitalized(fileAdvice(error.code, 'write'))}.`
          : `Give --store a folder of this user on a local disk. ${readOnlyAdvice(error) ?? ''}`.trimEnd()
      throw invalidArgument(`Cannot write to ${path} (${messageOf(error)}). ${advice}`)
    }
    this.#outbox = new Outbox({ ...parts, ...COLLECTING, send: (writes) => this.#commit(writes) })
    this.#tidy()
  }

  check(): void {
    const disk = networkDiskOf(this.name)
    if (disk === undefined) return
    const reason = `${this.name} is on ${disk}, where fetchers of two machines would damage it. Use a local disk, or --remote-write.`
    this.#parts.log.warn({ reason }, 'the folder is on a network file system')
  }

  progressOf(shard: string): Progress | undefined {
    this.#root.resetReadTxn()
    return this.#positions.get(shard)
  }

  /**
   * Continues from the folder's position or from the checkpoint, whichever is later. The checkpoint
   * is later if the previous owner used another folder, or if the log has been idle.
   */
  open(machine: FetchedMachine, saved: Progress | undefined): MachineWriter {
    const own = this.progressOf(machine.shard)
    const start = own && (!saved || isAfter(own, saved)) ? own : saved
    let from = start
    return {
      start,
      write: async (batch, signal) => {
        if (batch.lines.length + batch.losses.length === 0) return []
        const write = { machine, batch, from }
        const overtaken = await this.#outbox.put(write, batch.lines.length, signal)
        if (overtaken.has(write)) throw new Error('Another fetcher has stored the same seconds.')
        from = batch.progress
        return []
      },
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#cancelTidying()
    this.#outbox[Symbol.dispose]()
    await this.#root.close()
  }

  #commit(writes: readonly Write[]): ReadonlySet<Write> {
    const nowMs = this.#parts.clock.wallMs()
    return this.#locked((commit) => {
      const overtaken = new Set<Write>()
      for (const write of writes) {
        const { machine, batch, from } = write
        const stored = this.#positions.get(machine.shard)
        if (stored && (!from || isAfter(stored, from))) overtaken.add(write)
        else this.#positions.putSync(machine.shard, batch.progress)
      }
      const fresh = writes.filter((write) => !overtaken.has(write))
      this.#folder.append(additionsOf(fresh, nowMs), { commit, nowMs })
      return overtaken
    })
  }

  /** Applies the limits while no machine has calls, and forgets machines that are long gone. */
  #tidy(): void {
    const { clock, log } = this.#parts
    const nowMs = clock.wallMs()
    this.#cancelTidying = clock.after(TIDY_EVERY_MS, () => this.#tidy(), 'background')
    try {
      this.#locked((commit) => {
        this.#folder.append([], { commit, nowMs })
        const all = [...this.#positions.getRange()]
        const gone = all.filter(({ value }) => value.readToMs < nowMs - FORGET_AFTER_MS)
        for (const { key } of gone) this.#positions.removeSync(key)
      })
    } catch (error) {
      log.warn({ reason: messageOf(error) }, 'could not delete old metrics')
    }
  }

  /**
   * Runs `write` under the folder's lock, after undoing any commit that a fetcher left unfinished.
   * Throws `unavailable`.
   */
  #locked<Result>(write: (commit: number) => Result): Result {
    try {
      return this.#root.transactionSync(() => {
        const commit = (this.#counts.get(COMMITS) ?? 0) + 1
        this.#folder.undo(commit)
        this.#counts.putSync(COMMITS, commit)
        return write(commit)
      })
    } catch (error) {
      // The errors of LMDB and of the system have a code.
      if (!(error instanceof Error && 'code' in error)) throw error
      const message = `Cannot write to ${this.name} (${error.message}); ${fileAdvice(String(error.code), 'write')}.`
      throw new RegistryError('unavailable', message)
    }
  }
}

/**
 * Creates the folder, and throws if its disk is full. LMDB would crash the process with SIGBUS
 * while creating its files.
 */
function prepare(path: string): void {
  mkdirSync(path, { recursive: true })
  const { bavail, bsize } = statfsSync(path)
  const isFull = bavail * bsize < FIRST_BYTES
  if (isFull && !existsSync(join(path, POSITIONS))) throw new Error('its disk is full')
}
