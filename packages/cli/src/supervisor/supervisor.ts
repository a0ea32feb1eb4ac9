/**
 * Runs the commands of `lock`, `leader`, `work`, `group scale`, `register` and `lease run`, and
 * handles the signals to this process meanwhile. DESIGN.md has the reasons.
 *
 * @module
 */

import { randomBytes } from 'node:crypto'
import process from 'node:process'
import type { Readable } from 'node:stream'
import {
  inLine,
  Serial,
  systemClock,
  within,
  type Environment,
  type Logger,
} from '@rollcall/runtime'
import type { Context } from '../context.ts'
import { CommandRun, type Held } from './command-run.ts'
import { Guard } from './guard.ts'
import { ProcessTable } from './process-table.ts'
import {
  ProcessTree,
  TERMINATE,
  exitCodeOfSignal,
  type Delivery,
  type Exit,
} from './process-tree.ts'
import { Witness } from './witness.ts'

const DEFAULT_GRACE_MS = 30_000
/** How long to wait for a signal that the witness has received already. */
const LATE_SIGNAL_MS = 1_000
const STOPS: ReadonlySet<string> = new Set(['SIGTERM', 'SIGINT', 'SIGQUIT'])
/** These may have another meaning for a command, such as to reload its configuration. */
const OTHERS = ['SIGHUP', 'SIGUSR1', 'SIGUSR2']
/**
 * Variables that commands do not inherit. The secrets of nodes grant more than any client needs,
 * and the parent pipe is meant only for this process.
 */
const NOT_INHERITED = /^ROLLCALL_((OLD_)?CLUSTER_SECRET|ETCD_USER|PARENT_PIPE)$/i

export interface SupervisorOptions {
  readonly log: Logger
  /** How long a command may take to stop. */
  readonly graceMs?: number | undefined
  /** Whether Ctrl-C may mean something else to the command, as it does to `psql` or a shell. */
  readonly isInteractive?: boolean
  /** The signal that commands receive at a stop. Default: the one that this process has received. */
  readonly stopsWith?: NodeJS.Signals
  /** Runs before the commands receive a signal to stop. Must not reject. */
  readonly beforeStop?: () => Promise<void>
}

export interface CommandOptions {
  /** Variables in addition to those of this process. */
  readonly env?: Environment
  readonly held?: Held
  /** Reads the pipe that the command gets as file descriptor 3. */
  readonly readReports?: (pipe: Readable) => void
  readonly onStart?: () => void
  /** Called when the command itself has ended. Its other processes may still run. */
  readonly onExit?: () => void
}

export class Supervisor implements Disposable {
  readonly #context: Pick<Context, 'env' | 'own'>
  readonly #options: SupervisorOptions
  readonly #hadTerminal: boolean
  readonly #isDetached: boolean
  readonly #guard: Guard
  readonly #witness: Witness
  readonly #table = new ProcessTable()
  readonly #runs = new Set<CommandRun>()
  readonly #stopping = new AbortController()
  /** The first signal to stop that this process has received. */
  #told: NodeJS.Signals | undefined
  /**
   * The last signal that was left to the commands to handle. If a command exits because of it, it
   * counts as a stop signal.
   */
  #passed: Delivery | undefined
  /** Signals are handled one after the other. */
  readonly #handling = new Serial()
  #unhandled = 0
  #arrived = () => {}

  /** Until disposed, signals no longer end this process. */
  constructor(context: Pick<Context, 'env' | 'own'>, options: SupervisorOptions) {
    const { signals, hasTerminal, writeInBackground, entry } = context.own
    writeInBackground()
    this.#context = context
    this.#options = options
    for (const name of [...STOPS, ...OTHERS]) signals.on(name, this.#onSignal)
    this.#hadTerminal = hasTerminal()
    this.#isDetached = !this.#hadTerminal && process.platform !== 'win32'
    this.#guard = new Guard(entry)
    this.#witness = new Witness(this.#isDetached)
  }

  /** Aborts when this process must stop, after its commands have got the signal. */
  get stopping(): AbortSignal {
    return this.#stopping.signal
  }

  /** The exit code for the first signal to stop this process; undefined without one. */
  get stopCode(): number | undefined {
    return this.#told && exitCodeOfSignal(this.#told)
  }

  /**
   * Runs a command, unless this process was told to stop. If the command is stopped, or ends by a
   * signal, resolves only when all its processes have ended.
   */
  async run(words: readonly string[], options: CommandOptions = {}): Promise<Exit> {
    const { held } = options
    if (this.#runs.size > 0) await this.#ownTurn()
    if (this.#told || held?.signal?.aborted)
      return { code: exitCodeOfSignal(this.#told ?? 'SIGTERM') }
    const { log, graceMs = DEFAULT_GRACE_MS } = this.#options
    const tag = randomBytes(6).toString('hex')
    const tree = this.#start(words, tag, options)
    using run = new CommandRun(tree, { held, graceMs, log })
    this.#runs.add(run)
    const exit = await tree.exited
    options.onExit?.()
    if (!tree.isStopping) await this.#awaitLateSignal()
    await this.#handling.idle()
    const passed = this.#passed
    if (passed && (this.#told || exit.code === exitCodeOfSignal(passed.name))) {
      this.#told ??= passed.name
      if (!this.stopping.aborted) await this.#stop(STOPS.has(passed.name) ? passed : TERMINATE)
    } else if (exit.signal) void run.stop()
    await run.finish()
    this.#runs.delete(run)
    this.#guard.delete(tag)
    return exit
  }

  [Symbol.dispose](): void {
    for (const name of [...STOPS, ...OTHERS]) this.#context.own.signals.off(name, this.#onSignal)
    this.#guard[Symbol.dispose]()
    this.#witness[Symbol.dispose]()
  }

  /**
   * Waits for a separate turn of the event loop. Spawning blocks this process, so hundreds of
   * spawns in one turn would delay the lease renewal.
   */
  #ownTurn(): Promise<void> {
    return new Promise((resolve) => inLine(systemClock, resolve))
  }

  #start(words: readonly string[], tag: string, options: CommandOptions): ProcessTree {
    const { env, readReports, onStart } = options
    const inherited = Object.entries(this.#context.env).filter(
      ([name]) => !NOT_INHERITED.test(name),
    )
    const isDetached = this.#isDetached
    this.#guard.set(tag)
    const tree = new ProcessTree(words, {
      env: { ...Object.fromEntries(inherited), ...env },
      tag,
      isDetached,
      hasReports: readReports !== undefined,
      table: this.#table,
    })
    const { pid, reports } = tree
    if (pid === undefined) return tree
    this.#guard.set(tag, isDetached ? -pid : pid)
    onStart?.()
    if (reports) readReports?.(reports)
    return tree
  }

  readonly #onSignal = (name: NodeJS.Signals): void => {
    if (STOPS.has(name)) this.#told ??= name
    this.#unhandled += 1
    this.#arrived()
    void this.#handling.run(async () => {
      await this.#handle(name)
      this.#unhandled -= 1
    })
  }

  /**
   * Waits briefly for a signal that the witness has already seen. A signal sent to many processes
   * may end a command before it reaches this process.
   */
  #awaitLateSignal(): Promise<void> {
    return this.#handling.run(async () => {
      if ((await this.#witness.reported()).length === 0 || this.#unhandled > 0) return
      const arrived = new Promise<void>((resolve) => (this.#arrived = resolve))
      await within(arrived, { clock: systemClock, ms: LATE_SIGNAL_MS })
    })
  }

  async #handle(name: NodeJS.Signals): Promise<void> {
    const isShared = await this.#witness.hasReceived(name)
    const isFromTerminal = this.#hadTerminal && isShared
    const isTerminalGone = this.#hadTerminal && !this.#context.own.hasTerminal()
    const isHangUp = name === 'SIGHUP' && (isFromTerminal || isTerminalGone)
    const isKey = isFromTerminal && (name === 'SIGINT' || name === 'SIGQUIT')
    const isForCommand = isKey && this.#options.isInteractive === true && this.#runs.size > 0
    if ((STOPS.has(name) || isHangUp) && !isForCommand) {
      await this.#stop({ name, isShared })
    } else if (this.#runs.size > 0) {
      this.#passed = { name, isShared }
      if (!isShared) for (const { tree } of this.#runs) tree.signalCommand(name)
    }
  }

  async #stop({ name, isShared }: Delivery): Promise<void> {
    const { beforeStop, stopsWith = name } = this.#options
    this.#told ??= name
    await beforeStop?.()
    for (const run of this.#runs) void run.stop({ name: isShared ? name : stopsWith, isShared })
    this.#stopping.abort()
  }
}
