/**
 * The etcd that a node runs as its member of the catalog's cluster. See `DESIGN.md`.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { dirname } from 'node:path'
import { isDiskFull, type RegistryError } from '@rollcall/protocol/errors'
import {
  invariant,
  isSystemError,
  start as startActor,
  within,
  type Actor,
  type Clock,
  type Logger,
} from '@rollcall/runtime'
import { diskSpace } from '../../../catalog/engine/disk-space.ts'
import { shuttingDown } from '../../../catalog/engine/refusals.ts'
import { Endpoint } from '../client/endpoint.ts'
import { unlessFailed } from '../client/etcd-failure.ts'
import { METHODS } from '../client/methods.ts'
import { ClientSocket, METRICS_NAME, socketUrl } from './client-socket.ts'
import { forceSnapshot, withDatabaseCopy } from './database-copy.ts'
import { etcdArguments, type EtcdSettings, type MemberStart } from './etcd-arguments.ts'
import { EtcdProcess } from './etcd-process.ts'
import { FillerCheck } from './filler-check.ts'
import type { EtcdProgram } from './find-etcd.ts'
import { freeAddress } from './free-address.ts'
import { Maintenance, type DatabaseStatus } from './maintenance.ts'
import { describeActivity, type MemberActivity } from './member-activity.ts'
import { createMemberFolder, hasMemberData, replaceData } from './member-folder.ts'
import { diskFull, exitProblem, noCluster } from './member-problems.ts'
import { logLimitsOf, memberLimitOf } from './memory-settings.ts'
import { partialCopyBytes, removePartialCopies } from './partial-copies.ts'
import { logStateAt, memoryAt, type RaftTls } from './raft-api.ts'
import { StartProgress, type StartProgressOptions } from './start-progress.ts'
import type { ClusterVersions } from './version-step.ts'

const ASK_EVERY_MS = 50
const ANSWER_WITHIN_MS = 1_000
const MEMORY_EVERY_MS = 5_000

const QUOTA_BYTES = 8 * 1_024 ** 3
/** How long the start of a member with data waits for the majority that the member needs. */
const MAJORITY_WITHIN_MS = 5_000
/**
 * How long a stop may take. A leader whose followers are stopping too would try to hand over its
 * leadership for much longer.
 */
const STOPS_WITHIN_MS = 3_000

export interface OwnMemberOptions extends Pick<
  EtcdSettings,
  'name' | 'folder' | 'advertise' | 'memory'
> {
  /** `HOST:PORT` of the raft port. */
  readonly listen: string
  /**
   * Finds the program for each start, since a package manager may replace it at any time. Rejects
   * with a `RegistryError` if none may run. `joined` describes the cluster that a new member joins.
   */
  readonly program: (joined?: ClusterVersions) => Promise<EtcdProgram>
  /** Is called with the program before each start of a process. */
  readonly beforeLaunch?: (program: EtcdProgram) => Promise<void>
  /** An existing folder with a short path, for the socket. Only the user of the node can open it. */
  readonly sockets: string
  /** If set, the members accept only certificates from this CA. */
  readonly tls?: RaftTls
  /** The maximum size of the database; 8 GiB by default. */
  readonly quotaBytes?: number
  readonly membership?: StartProgressOptions['membership']
  readonly clock: Clock
  readonly log: Logger
}

export interface OwnMemberStatus {
  /**
   * `starting`: the member does not answer yet; it may wait for a majority. `removed`: the cluster
   * has removed the member. `failed`: the process could not start, or has exited.
   */
  readonly state: 'starting' | 'running' | 'removed' | 'failed'
  /** The work that delays a start, if any. */
  readonly activity?: MemberActivity | undefined
  readonly restarts: number
  /** The etcd version. Empty until a program has been found. */
  readonly version: string
  /** Undefined until the member has answered. */
  readonly database: DatabaseStatus | undefined
  /** Undefined while the member does not report its memory. */
  readonly memory?: { readonly bytes: number; readonly limitBytes: number } | undefined
}

/** Prepares the content of a member while only the caller can connect to it. */
export type Prepare = (url: string) => Promise<void>

interface Launched {
  readonly process: EtcdProcess
  /** Resolves to true when the member responds, or to false if the process exits first. */
  readonly answered: Promise<boolean>
  /** Resolves if the member stops making progress before it responds. */
  readonly stalled: Promise<void>
}

/** Runs one etcd process at a time. The caller decides whether and how to restart it. */
export class OwnMember implements Actor, AsyncDisposable {
  readonly #options: OwnMemberOptions
  readonly #socket: ClientSocket
  readonly #maintenance: Maintenance
  #process: EtcdProcess | undefined
  #progress: StartProgress | undefined
  #state: OwnMemberStatus['state'] = 'starting'
  #memory: OwnMemberStatus['memory']
  #launches = 0
  /** Whether the last start or process has failed because the disk was full. */
  #hasFoundDiskFull = false
  #version = ''
  #isClosed = false
  #verify: Prepare | undefined

  /** Does not start etcd; see `begin`. */
  constructor(options: OwnMemberOptions) {
    this.#options = options
    this.#socket = new ClientSocket(options.sockets)
    const { quotaBytes = QUOTA_BYTES, memory, clock, log } = options
    const isRunning = () => this.#state === 'running'
    const logLimits = memory && (() => logLimitsOf(memory, this.#version))
    const fillers = new FillerCheck(options)
    this.#maintenance = new Maintenance({
      url: this.url,
      quotaBytes,
      logLimits,
      mayFill: (version) => fillers.allows(version),
      isRunning,
      clock,
      log,
    })
  }

  /** The endpoint for the engine of this node. */
  get url(): string {
    return this.#socket.url
  }

  /** The process id of etcd, while it runs. */
  get pid(): number | undefined {
    return this.#process?.pid
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Describes the work that delays a start, if any. */
  get progress(): string | undefined {
    const { activity } = this.status()
    return activity && describeActivity(activity)
  }

  status(): OwnMemberStatus {
    return {
      state: this.#state,
      activity: this.#progress?.activity,
      restarts: Math.max(0, this.#launches - 1),
      version: this.#version,
      database: this.#maintenance.status(),
      memory: this.#memory,
    }
  }

  /**
   * Whether a full disk stopped the member, and the disk still has too little space for a restart.
   */
  lacksSpace(): boolean {
    if (!this.#hasFoundDiskFull) return false
    // Check the parent folder, because a member that could not join has no folder.
    const { freeBytes, reservedBytes } = diskSpace(dirname(this.#options.folder))
    return freeBytes < reservedBytes
  }

  /** Whether the folder contains a member, which can only be restarted. */
  hasData(): Promise<boolean> {
    return hasMemberData(this.#options.folder)
  }

  /**
   * Returns the program and the listen address for a start. Rejects with a `RegistryError` if the
   * start would fail.
   */
  async check(
    joined?: ClusterVersions,
  ): Promise<{ readonly program: EtcdProgram; readonly listen: string }> {
    try {
      const program = await this.#options.program(joined)
      this.#version = program.version
      return { program, listen: await freeAddress(this.#options.listen) }
    } catch (error) {
      this.#state = 'failed'
      throw error
    }
  }

  /**
   * Starts the process, and resolves when the member answers and `prepare` has finished. Only then
   * does `url` accept connections. Rejects with `unavailable` if the process exits first, or
   * makes no progress for a minute.
   *
   * A restarted member may not answer before a majority of its cluster runs. Without `prepare`,
   * this method therefore resolves after five seconds at the latest, so that the node can start.
   * `verify` runs last before `url` accepts connections, however late. If it rejects, etcd stops.
   */
  async begin(start: MemberStart, prepare?: Prepare, verify?: Prepare): Promise<void> {
    this.#verify = verify
    const launched = await this.#launch(start)
    const mayWait = start.kind === 'restart' && !prepare
    if (mayWait && (await this.#isLate(launched, MAJORITY_WITHIN_MS))) {
      this.#options.log.info({}, 'the member of etcd waits for a majority of its cluster')
      void this.#publishLater(launched)
      return
    }
    await this.#use(launched, async (url) => {
      await prepare?.(url)
      await this.#publish(launched.process)
    })
  }

  /** Starts a member that has data, calls `read`, and stops it. No engine can connect to it. */
  async inspect(read: Prepare): Promise<void> {
    await this.#use(await this.#launch({ kind: 'restart' }), read)
    await this.stop()
  }

  /**
   * Like `inspect`, but needs no majority and leaves the data unchanged, since it runs a copy of the
   * database as a new cluster. After a crash, the database lacks the writes of the last 100 ms.
   */
  inspectCopy(read: Prepare): Promise<void> {
    return withDatabaseCopy(this.#options.folder, (copy) => this.#foundIn(copy, read))
  }

  /** Gives a stopped member a new log, in which it is the only voter. Keeps what `inspectCopy` shows. */
  rebuild(): Promise<void> {
    const { folder, clock } = this.#options
    return withDatabaseCopy(folder, async (copy) => {
      await this.#foundIn(copy, (url) => forceSnapshot(url, copy, clock))
      await replaceData(folder, copy)
    })
  }

  /** Resolves when the most recently started process has exited, with the reason and its remedy. */
  async ended(): Promise<RegistryError> {
    invariant(this.#process !== undefined, 'a member begins before it ends')
    return exitProblem(await this.#process.ended, this.#options.folder)
  }

  /** Maintains the database, and stops the process when `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      await Promise.all([this.#maintenance.run(signal), this.#measureMemory(signal)])
    } finally {
      await this.close()
    }
  }

  /** Stops the process, if one runs. */
  async stop(): Promise<void> {
    await this.#process?.stop(this.#options.clock, STOPS_WITHIN_MS)
  }

  /** Stops the process, and refuses further starts. Idempotent. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.stop()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #foundIn(folder: string, read: Prepare): Promise<void> {
    await this.#use(await this.#launch({ kind: 'copy', token: randomUUID() }, folder), read)
    await this.stop()
  }

  async #measureMemory(signal: AbortSignal): Promise<void> {
    const { memory, sockets, clock } = this.#options
    if (!memory) return
    do {
      const bytes = await memoryAt({ url: socketUrl(sockets, METRICS_NAME) })
      this.#memory = bytes === undefined ? undefined : { bytes, limitBytes: memberLimitOf(memory) }
    } while (await clock.sleep(this.#memory ? MEMORY_EVERY_MS : ANSWER_WITHIN_MS, signal))
  }

  /** Calls `act` when the member answers. Stops the process if either fails. */
  async #use(launched: Launched, act: Prepare): Promise<void> {
    const { process, answered, stalled } = launched
    try {
      if ((await Promise.race([answered, stalled])) === undefined) throw noCluster()
      if (!(await answered)) throw exitProblem(await process.ended, this.#options.folder)
      await act(this.#socket.privateUrl)
    } catch (error) {
      await this.stop()
      throw error
    }
  }

  async #isLate({ answered }: Launched, ms: number): Promise<boolean> {
    return (await within(answered, { clock: this.#options.clock, ms })) === undefined
  }

  async #launch(start: MemberStart, folder = this.#options.folder): Promise<Launched> {
    const { tls, quotaBytes = QUOTA_BYTES, log } = this.#options
    const { program, listen } = await this.check(start.kind === 'join' ? start.versions : undefined)
    try {
      await createMemberFolder(folder, tls)
      await this.#options.beforeLaunch?.(program)
    } catch (error) {
      if (!isSystemError(error) || !isDiskFull(error.code)) throw error
      this.#state = 'failed'
      this.#hasFoundDiskFull = true
      throw diskFull(this.#options.folder)
    }
    await removePartialCopies(folder)
    if (this.#isClosed) throw shuttingDown()
    const { version, path } = program
    const hasTls = tls !== undefined
    const settings = { ...this.#options, folder, listen, hasTls, quotaBytes, version }
    const process = EtcdProcess.start({
      program: path,
      args: etcdArguments(settings, start),
      folder: this.#socket.folder,
      memory: settings.memory,
      log,
    })
    this.#process = process
    this.#state = 'starting'
    this.#launches += 1
    this.#hasFoundDiskFull = false
    const ended = new AbortController()
    void process.ended.then((exit) => {
      this.#hasFoundDiskFull = exit.isDiskFull
      this.#state = exit.isRemoved && !exit.hasNoVoters ? 'removed' : 'failed'
      this.#socket.clear()
      ended.abort()
    })
    return { process, ...this.#followStart(folder, ended.signal) }
  }

  #followStart(folder: string, ended: AbortSignal): Pick<Launched, 'answered' | 'stalled'> {
    const { sockets, clock } = this.#options
    const progress = new StartProgress({
      ...this.#options,
      measure: async () => ({
        partialBytes: await partialCopyBytes(folder),
        log: await logStateAt({ url: socketUrl(sockets, METRICS_NAME) }),
      }),
    })
    this.#progress = progress
    const answer = async (): Promise<boolean> => {
      await using _following = startActor(progress)
      return await untilAnswers(this.#socket.privateUrl, clock, ended)
    }
    return { answered: answer(), stalled: progress.stalled }
  }

  /**
   * Publishes the socket once the member responds. If that fails, stops the member for a restart.
   */
  async #publishLater({ process, answered }: Launched): Promise<void> {
    if (!(await answered)) return
    try {
      await this.#publish(process)
    } catch {
      await process.stop(this.#options.clock, STOPS_WITHIN_MS)
    }
  }

  async #publish(process: EtcdProcess): Promise<void> {
    await this.#verify?.(this.#socket.privateUrl)
    if (this.#process === process) await this.#socket.publish()
    if (this.#process === process && this.#state === 'starting') this.#state = 'running'
  }
}

/** Resolves true when the member at `url` answers, or false when `signal` aborts. */
async function untilAnswers(url: string, clock: Clock, signal: AbortSignal): Promise<boolean> {
  const endpoint = new Endpoint({ url, clock })
  try {
    while (await clock.sleep(ASK_EVERY_MS, signal)) {
      const options = { timeoutMs: ANSWER_WITHIN_MS }
      if (await unlessFailed(endpoint.call(METHODS.status, {}, options))) return true
    }
    return false
  } finally {
    endpoint.close()
  }
}
