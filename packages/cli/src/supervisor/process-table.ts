/**
 * Lists the processes of this machine: from `/proc` on Linux, and with `ps` elsewhere.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { readdirSync, readlinkSync } from 'node:fs'
import process from 'node:process'
import { promisify } from 'node:util'
import { systemClock, tryOr } from '@rollcall/runtime'
import { readProc } from '@rollcall/runtime/system'

/** The tags of the commands from which a process descends, separated by spaces. */
export const TAGS_VARIABLE = '_ROLLCALL_RUNS'

const PAUSE_MIN_MS = 20
/**
 * The pause after a listing is this multiple of its duration, so listing takes at most a fifth of
 * the time.
 */
const PAUSE_PER_LISTING = 4
/** The maximum number of passes over `/proc`, to catch processes that start during a listing. */
const ROUNDS_MAX = 4
/** The fields of `/proc/PID/stat`, counted from the one after the name. */
const STAT = { state: 0, parent: 1, group: 2, session: 3, threads: 17, start: 19, ignored: 30 }
const PS = ['-A', ...['pid', 'ppid', 'pgid', 'stat', 'comm'].flatMap((name) => ['-o', `${name}=`])]

/** A process that has not ended. */
export interface ProcessRow {
  readonly pid: number
  /** Differs for a later process with the same pid, if the system reports the start time. */
  readonly key: string
  readonly name: string
  readonly parent: number
  readonly group: number
  readonly session: number
  /** Bit N-1 is set if the process ignores signal N. */
  readonly ignored: number
  readonly tags: readonly string[]
}

/**
 * Lists processes. Concurrent callers of `next` share one listing, since a worker may stop a
 * thousand commands at once.
 */
export class ProcessTable {
  #next: Promise<readonly ProcessRow[]> | undefined
  #dueMs = 0
  /** Cached tags, keyed by `ProcessRow.key`. */
  #tags = new Map<string, readonly string[]>()

  /** Returns a listing that begins after this call. It is empty on Windows. */
  next(): Promise<readonly ProcessRow[]> {
    this.#next ??= new Promise((resolve) => {
      systemClock.after(this.#dueMs - systemClock.monotonicMs(), () => {
        this.#next = undefined
        resolve(this.#list())
      })
    })
    return this.#next
  }

  async #list(): Promise<readonly ProcessRow[]> {
    const startMs = systemClock.monotonicMs()
    const rows = hasProc() ? this.#fromProc() : await fromPs()
    const endMs = systemClock.monotonicMs()
    this.#dueMs = endMs + Math.max(PAUSE_MIN_MS, (endMs - startMs) * PAUSE_PER_LISTING)
    return rows
  }

  #fromProc(): readonly ProcessRow[] {
    const rows: ProcessRow[] = []
    const seen = new Set<string>()
    const tags = new Map<string, readonly string[]>()
    for (let round = 0; round < ROUNDS_MAX; round += 1) {
      const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && !seen.has(name))
      if (pids.length === 0) break
      for (const pid of pids) {
        seen.add(pid)
        const row = rowOfStat(readProc(`${pid}/stat`) ?? '')
        if (!row) continue
        const found = this.#tags.get(row.key) ?? tagsOf(pid)
        if (found) tags.set(row.key, found)
        rows.push({ ...row, tags: found ?? [] })
      }
    }
    this.#tags = tags
    return rows
  }
}

/**
 * Whether `/proc` belongs to this pid namespace. Otherwise its pids would refer to other processes.
 */
function hasProc(): boolean {
  return tryOr(
    false,
    () => process.platform === 'linux' && readlinkSync('/proc/self') === String(process.pid),
  )
}

/** Parses `/proc/PID/stat`. Returns undefined for a process that has exited, including a zombie. */
export function rowOfStat(text: string): Omit<ProcessRow, 'tags'> | undefined {
  const [, pid, name = '', rest = ''] = /^(\d+) \((.*)\) (.*)/s.exec(text) ?? []
  const fields = rest.split(' ')
  const field = (which: keyof typeof STAT) => Number(fields[STAT[which]])
  if (pid === undefined || (fields[STAT.state] === 'Z' && field('threads') <= 1)) return undefined
  return {
    pid: Number(pid),
    key: `${pid}@${field('start')}`,
    name,
    parent: field('parent'),
    group: field('group'),
    session: field('session'),
    ignored: field('ignored'),
  }
}

/**
 * Reads a process's tags. Returns undefined if its environment is empty or unreadable, as during an
 * `exec`.
 */
function tagsOf(pid: string): readonly string[] | undefined {
  const text = readProc(`${pid}/environ`)
  if (!text) return undefined
  const found = text.split('\0').find((variable) => variable.startsWith(`${TAGS_VARIABLE}=`))
  return found?.slice(TAGS_VARIABLE.length + 1).split(' ') ?? []
}

async function fromPs(): Promise<readonly ProcessRow[]> {
  if (process.platform === 'win32') return []
  const listing = promisify(execFile)('ps', PS, { maxBuffer: Number.POSITIVE_INFINITY })
  return rowsOfPs((await listing.catch(() => undefined))?.stdout ?? '')
}

/**
 * Parses the output of `ps`. It has no portable column for the session, so the process group stands
 * in for it.
 */
export function rowsOfPs(text: string): readonly ProcessRow[] {
  const lines = text.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z ]\S* +(.*)$/gm)
  return Array.from(lines, ([, pid = '', parent, group, name = '']) => ({
    pid: Number(pid),
    key: pid,
    name,
    parent: Number(parent),
    group: Number(group),
    session: Number(group),
    ignored: 0,
    tags: [],
  }))
}

/** Sends a signal to a process, or to the group `-target`. Either may be gone, or be protected. */
export function sendSignal(target: number, name: NodeJS.Signals): void {
  try {
    process.kill(target, name)
  } catch {
    // If the process is still running, the next listing finds it again.
  }
}
