/**
 * A child process that runs etcd and exits together with this process, even if this process is
 * killed with SIGKILL.
 *
 * @module
 */

import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import type { Clock, Logger } from '@rollcall/runtime'
import { ExitReason } from './exit-reason.ts'
import { collectorVariables, type MemberMemory } from './memory-settings.ts'

/**
 * Runs if this process has exited without stopping etcd. The working directory is the socket
 * folder.
 */
const CLEANUP = `kill -9 $$; rm -f *.sock *:1; rmdir "$PWD"`
/**
 * The shell replaces itself with etcd, so signals and the exit code need no translation. A second
 * shell reads a pipe that only this process holds, and cleans up when the pipe closes. Writing a
 * line to the pipe makes that shell exit without killing anything, because the pid of an exited
 * etcd may have been reused.
 */
const GUARDED = `(read -r _ <&3 || { ${CLEANUP}; }) >/dev/null 2>&1 & exec "$@" 3<&-`
const GUARD_FD = 3

export interface EtcdProcessOptions {
  readonly program: string
  readonly args: readonly string[]
  /** The working folder, in which etcd creates its client socket. */
  readonly folder: string
  readonly memory: MemberMemory | undefined
  readonly log: Logger
}

export interface EtcdExit {
  readonly reason: string
  /** Whether the cluster has removed the member, so that it can never run again. */
  readonly isRemoved: boolean
  /** Whether all voters were removed, so that the member can never run with its log again. */
  readonly hasNoVoters: boolean
  /** Whether etcd exited by itself after finding the disk full. */
  readonly isDiskFull: boolean
}

export class EtcdProcess {
  readonly ended: Promise<EtcdExit>
  readonly #child: ChildProcess

  private constructor(child: ChildProcess, log: Logger) {
    this.#child = child
    this.ended = endOf(child, log)
  }

  static start({ program, args, folder, memory, log }: EtcdProcessOptions): EtcdProcess {
    const child = spawn('/bin/sh', ['-c', GUARDED, 'sh', program, ...args], {
      cwd: folder,
      env: { ...ENVIRONMENT, ...collectorVariables(memory, process.env) },
      stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
      // Ctrl-C in a terminal would otherwise stop etcd before the node has finished its writes.
      detached: true,
    })
    return new EtcdProcess(child, log)
  }

  /** Undefined once the process has exited, since its id may then be reused. */
  get pid(): number | undefined {
    const { exitCode, signalCode, pid } = this.#child
    return exitCode === null && signalCode === null ? pid : undefined
  }

  /**
   * Stops etcd. A leader first hands over its leadership, but is killed if it has not exited after
   * `withinMs`.
   */
  async stop(clock: Clock, withinMs: number): Promise<void> {
    this.#child.kill('SIGTERM')
    const cancel = clock.after(withinMs, () => this.#child.kill('SIGKILL'))
    await this.ended
    cancel()
  }
}

/**
 * The environment of etcd. The user's variables are not inherited: `ETCD_*` would add options, and
 * members would connect to each other through `HTTP_PROXY`. etcd 3.4 needs `ETCD_UNSUPPORTED_ARCH`
 * on processors other than x64.
 */
const ENVIRONMENT = process.arch === 'x64' ? {} : { ETCD_UNSUPPORTED_ARCH: process.arch }

async function endOf(child: ChildProcess, log: Logger): Promise<EtcdExit> {
  const exit = new ExitReason()
  if (child.stderr) {
    createInterface(child.stderr).on('line', (line) => {
      exit.add(line)
      log.debug({ line }, 'log of etcd')
    })
  }
  const guard = child.stdio[GUARD_FD] as Duplex | null | undefined
  guard?.on('error', () => {})
  child.once('exit', () => guard?.end('\n'))
  try {
    // By the time of `close`, all output has been read.
    const [code, signal] = (await once(child, 'close')) as [number | null, string | null]
    const reason = signal ?? exit.reason ?? `exit code ${code}`
    const { isRemoved, hasNoVoters } = exit
    return { reason, isRemoved, hasNoVoters, isDiskFull: signal === null && exit.isDiskFull }
  } catch (error) {
    return { reason: String(error), isRemoved: false, hasNoVoters: false, isDiskFull: false }
  }
}
