/**
 * One run of a command, with all processes that it starts.
 *
 * @module
 */

import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { constants } from 'node:os'
import process from 'node:process'
import type { Readable } from 'node:stream'
import type { Environment } from '@rollcall/runtime'
import { TAGS_VARIABLE, sendSignal, type ProcessRow, type ProcessTable } from './process-table.ts'
import { membersOf, withDescendants } from './tree-members.ts'

/** The exit codes of a shell for a command that it cannot start. */
const NOT_FOUND = 127
const NOT_STARTED = 126
/** A shell adds this to the number of the signal that ended a command. */
const BY_SIGNAL = 128
const REPORT_FD = 3

export interface TreeOptions {
  readonly env: Environment
  readonly tag: string
  /** Whether the command gets a session of its own, and so has no terminal. */
  readonly isDetached: boolean
  /** Whether the command gets a pipe as file descriptor 3. */
  readonly hasReports: boolean
  readonly table: ProcessTable
}

export interface Exit {
  /** As a shell reports it. */
  readonly code: number
  /** The signal that has ended the command. */
  readonly signal?: NodeJS.Signals
  /** Why the command could not be started. */
  readonly startError?: string
  /** Whether the reason is that the program is absent or not executable. */
  readonly isMissing?: boolean
}

export interface Delivery {
  readonly name: NodeJS.Signals
  /** Whether the sender has also sent it to the command: a terminal does, and systemd may. */
  readonly isShared: boolean
}

export const TERMINATE: Delivery = { name: 'SIGTERM', isShared: false }

/** Returns the exit code that a shell reports for a command that this signal ended. */
export function exitCodeOfSignal(name: NodeJS.Signals): number {
  return BY_SIGNAL + constants.signals[name]
}

export class ProcessTree {
  /** Resolves when the command itself has ended. */
  readonly exited: Promise<Exit>
  readonly #options: TreeOptions
  readonly #child: ChildProcess | undefined
  /** The pid of the command, until it has ended. */
  #root: number | undefined
  #members: readonly ProcessRow[] = []
  /** The keys of the members that have received a signal to stop, and do not ignore it. */
  readonly #told = new Set<string>()
  readonly #pending: Delivery[] = []
  #stopped: Promise<void> | undefined
  #isKilling = false
  /** The process group of this process. */
  #ownGroup: number | undefined

  /** Starts a command with the standard streams of this process. */
  constructor([command = '', ...args]: readonly string[], options: TreeOptions) {
    const { env, tag, isDetached, hasReports } = options
    this.#options = options
    const tags = [env[TAGS_VARIABLE] ?? [], tag].flat().join(' ')
    try {
      this.#child = spawn(command, args, {
        env: { ...env, [TAGS_VARIABLE]: tags },
        stdio: ['inherit', 'inherit', 'inherit', ...(hasReports ? (['pipe'] as const) : [])],
        detached: isDetached,
      })
      this.#root = this.#child.pid
      this.exited = this.#exitOf(this.#child)
    } catch (error) {
      // For example, the arguments are too long.
      this.exited = Promise.resolve(failedStart(command, error as NodeJS.ErrnoException))
    }
  }

  /** Undefined if the command could not be started. */
  get pid(): number | undefined {
    return this.#child?.pid
  }

  get reports(): Readable | undefined {
    return (this.#child?.stdio?.[REPORT_FD] as Readable | null | undefined) ?? undefined
  }

  get isStopping(): boolean {
    return this.#stopped !== undefined
  }

  /** Sends a signal to the command alone. */
  signalCommand(name: NodeJS.Signals): void {
    if (this.#root !== undefined) sendSignal(this.#root, name)
  }

  /** Sends a signal to all members. Resolves when they have ended. */
  stop(delivery?: Delivery): Promise<void> {
    if (delivery) this.#pending.push(delivery)
    return (this.#stopped ??= this.#follow())
  }

  /** Sends SIGKILL to all members, now and until they have ended. Call `stop` before. */
  kill(): void {
    this.#isKilling = true
    this.#send('SIGKILL', this.#members)
  }

  /** Lists the processes that run now. */
  async members(): Promise<readonly ProcessRow[]> {
    const { table, tag, isDetached } = this.#options
    const rows = await table.next()
    this.#ownGroup = rows.find(({ pid }) => pid === process.pid)?.group
    const known = new Set(this.#members.map(({ key }) => key))
    const session = isDetached ? this.pid : undefined
    this.#members = membersOf(rows, { tag, root: this.#root, session, known })
    return this.#members
  }

  async #follow(): Promise<void> {
    for (;;) {
      const hadEnded = this.#root === undefined
      const members = await this.members()
      if (hadEnded && members.length === 0) return
      if (this.#isKilling) this.#send('SIGKILL', members)
      for (const delivery of this.#pending.splice(0)) this.#deliver(delivery)
      this.#stopOrphans()
    }
  }

  #deliver({ name, isShared }: Delivery): void {
    const members = this.#members
    const bit = name === 'SIGTERM' ? 0 : 1 << (constants.signals[name] - 1)
    const listening = members.filter(({ ignored }) => (ignored & bit) === 0)
    if (members.some((row) => row.pid === this.#root && !listening.includes(row))) {
      // For example, bash ignores SIGQUIT.
      this.#deliver(TERMINATE)
      return
    }
    for (const { key } of listening) this.#told.add(key)
    if (!isShared) this.#send(name, members)
    else if (!this.#options.isDetached) {
      // A terminal reaches only its foreground group, which `timeout` and others leave.
      for (const { pid, group } of members) if (group !== this.#ownGroup) sendSignal(pid, name)
    }
  }

  /**
   * Sends SIGTERM to processes that nobody else would stop: their parent has exited, and they have
   * missed or ignored the signal. A process that a running member starts for its cleanup is allowed
   * to finish.
   */
  #stopOrphans(): void {
    const members = this.#members
    const pids = new Set(members.map(({ pid }) => pid))
    const orphans = members.filter(
      ({ pid, key, parent }) => pid !== this.#root && !pids.has(parent) && !this.#told.has(key),
    )
    for (const { pid, key } of withDescendants(members, orphans)) {
      if (!this.#told.has(key)) sendSignal(pid, 'SIGTERM')
      this.#told.add(key)
    }
  }

  /**
   * Signals the members. A detached command gets one signal for its process group, which also
   * reaches processes that started after the listing.
   */
  #send(name: NodeJS.Signals, members: readonly ProcessRow[]): void {
    const root = this.#root
    if (process.platform === 'win32') {
      // Windows has no signals that ask a process to stop.
      if (root !== undefined) execFile('taskkill', ['/pid', String(root), '/t', '/f'], () => {})
      return
    }
    const group = this.#options.isDetached ? this.pid : undefined
    // The number of an empty group may belong to another process by now.
    const hasGroup = root !== undefined || members.some((row) => row.group === group)
    if (group === undefined) this.signalCommand(name)
    else if (hasGroup) sendSignal(-group, name)
    for (const row of members) {
      if (row.pid !== root && row.group !== group) sendSignal(row.pid, name)
    }
  }

  #exitOf(child: ChildProcess): Promise<Exit> {
    return new Promise((resolve) => {
      child.once('error', (error) => {
        resolve(failedStart(child.spawnfile, error))
      })
      child.once('exit', (code, signal) => {
        this.#root = undefined
        resolve(signal === null ? { code: code ?? 0 } : { code: exitCodeOfSignal(signal), signal })
      })
    })
  }
}

function failedStart(command: string, { code, message }: NodeJS.ErrnoException): Exit {
  const problem = `The command "${command}" cannot be started`
  if (code === 'ENOENT') {
    const advice = 'Check its path, and the #! line if it is a script.'
    return {
      code: NOT_FOUND,
      startError: `${problem}: it was not found (ENOENT). ${advice}`,
      isMissing: true,
    }
  }
  const isMissing = code === 'EACCES'
  const reason = isMissing ? 'it is not executable (EACCES). Use chmod +x' : message
  return { code: NOT_STARTED, startError: `${problem}: ${reason}.`, isMissing }
}
