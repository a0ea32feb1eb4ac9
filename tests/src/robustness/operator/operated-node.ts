/**
 * One node as its operator sees it: a command line, a data folder, and a process with a log.
 *
 * @module
 */

import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import {
  freePort,
  temporaryFolder,
  until,
  type Child,
  type TemporaryFolder,
} from '@rollcall/runtime/testing'
import type { Etcd } from '../../../../scripts/programs/etcd.mjs'
import { descendantsOf, runs } from '../../support/processes.ts'
import { COMMAND, startCli } from '../../support/run-cli.ts'

/** The options of the next start. */
export interface Line {
  readonly id: string
  readonly http: string
  /** Undefined: the node has no member. */
  readonly raft: string | undefined
  /** `--join` or `--peers` with its value; empty for a first node. */
  readonly others: readonly string[]
  /** The cluster secret, and the old one during a rotation. */
  readonly secrets: readonly string[]
  readonly etcd: Etcd
  /** The path of the `rollcall` command. */
  readonly command: string
  /** The data folder. Disposing removes only the folder that the node was laid with. */
  readonly data: string
  /** Further options. */
  readonly more: readonly string[]
}

export async function freeAddress(): Promise<string> {
  return `127.0.0.1:${await freePort()}`
}

/** Disposing kills the node and removes its data. */
export class OperatedNode implements AsyncDisposable {
  /** When the node got its last signal to end; Infinity while it is meant to run. */
  endedMs = -Infinity
  #line: Line
  readonly #folder: TemporaryFolder
  readonly #starts: { readonly heading: string; readonly child: Child }[] = []
  /** The processes of etcd, which end shortly after a killed node. */
  #orphans: readonly number[] = []
  /** The variables of the last start. */
  #env: Readonly<Record<string, string>> = {}

  private constructor(line: Line, folder: TemporaryFolder) {
    this.#line = line
    this.#folder = folder
  }

  /** Creates a node of this release with an empty folder, and does not start it. */
  static async lay(line: Omit<Line, 'http' | 'command' | 'data' | 'more'>): Promise<OperatedNode> {
    const http = await freeAddress()
    const folder = await temporaryFolder()
    return new OperatedNode(
      { ...line, http, command: COMMAND, data: folder.path, more: [] },
      folder,
    )
  }

  get line(): Line {
    return this.#line
  }

  get url(): string {
    return `http://${this.#line.http}`
  }

  get isStarted(): boolean {
    return this.endedMs === Infinity
  }

  /** The process of the last start. */
  get child(): Child {
    const last = this.#starts.at(-1)
    if (!last) throw new Error(`${this.#line.id} was never started.`)
    return last.child
  }

  /** The output of all starts. */
  get log(): readonly string[] {
    return this.#starts.flatMap(({ heading, child }) => [heading, ...child.stderr])
  }

  set(changes: Partial<Line>): void {
    this.#line = { ...this.#line, ...changes }
  }

  /** Returns without waiting, since a node may need others to become ready. */
  start(env: Readonly<Record<string, string>> = this.#env): void {
    this.#env = env
    const args = this.#args()
    // The command line names the etcd, and release 0.1.0 rejects this variable.
    const variables = { ...env, ROLLCALL_ETCD_BIN: undefined }
    const child = startCli(['server', ...args], variables, { command: this.#line.command })
    const when = `${Math.round(systemClock.monotonicMs())} ms`
    this.#starts.push({ heading: `--- ${when}: ${this.#line.command} ${args.join(' ')}`, child })
    this.endedMs = Infinity
  }

  /** Allows the node to end by itself. */
  expectEnd(): void {
    this.endedMs = systemClock.monotonicMs()
  }

  /** Throws if the node has ended by itself. */
  assertRuns(): void {
    if (!this.isStarted || !this.child.hasEnded) return
    throw new Error(`${this.#line.id} has ended by itself: ${this.child.stderr.at(-1)}`)
  }

  async stop(): Promise<void> {
    this.assertRuns()
    this.endedMs = systemClock.monotonicMs()
    const { code, signal } = await this.child.stop()
    if (code !== 0) throw new Error(`${this.#line.id} has stopped with ${code ?? signal}.`)
  }

  async kill(): Promise<void> {
    this.assertRuns()
    this.#orphans = descendantsOf(this.child.pid)
    this.endedMs = systemClock.monotonicMs()
    await this.child.kill9()
  }

  /** Deletes the data folder, or one of its parts. */
  async delete(part = ''): Promise<void> {
    await until('the etcd of a killed node has ended', () => !this.#orphans.some(runs) || undefined)
    await rm(join(this.#folder.path, part), { recursive: true, force: true })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#starts.length > 0 && !this.child.hasEnded) await this.kill()
    await this.delete()
  }

  #args(): readonly string[] {
    const { id, http, raft, others, secrets, etcd, data, more } = this.#line
    const [secret, old] = secrets
    const place = ['--id', id, '--http', http, '--data', data]
    return [
      ...place,
      ...(raft === undefined ? [] : ['--raft', raft, '--etcd-bin', etcd.path]),
      ...others,
      ...more,
      ...(secret === undefined ? [] : ['--cluster-secret', secret]),
      ...(old === undefined ? [] : ['--old-cluster-secret', old]),
    ]
  }
}
