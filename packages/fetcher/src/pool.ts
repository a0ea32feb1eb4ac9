/**
 * Runs as many fetchers on this machine as its share of the group's desired members.
 *
 * All `sentinel fetch` commands of a group are candidates in one election. Each command runs an
 * equal share of the fetchers, and at least one. The leader adjusts its own share to reach the
 * desired total.
 *
 * @module
 */

import { spawn, type ChildProcess } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import process from 'node:process'
import type { RollcallClient } from '@rollcall/client'
import { countText, isRegistryError, present } from '@rollcall/protocol'
import {
  Bell,
  together,
  untilAborted,
  withoutRepeats,
  type Environment,
  type Logger,
} from '@rollcall/runtime'
import type { OutboxParts } from './outbox.ts'
import { checkpointIn, isAfter, type Store } from './store.ts'

export interface PoolOptions extends OutboxParts {
  readonly client: Pick<RollcallClient, 'lead' | 'groups' | 'elections'>
  readonly group: string
  /** The election in which all pools of the group are candidates. */
  readonly election: string
  readonly hostname: string
  readonly env: Environment
  readonly ttlMs: number | undefined
  readonly store: Store
  /** The script and the arguments with which Node.js runs this command again. */
  readonly command: readonly string[]
  readonly report: (facts: object, sentence: string) => void
}

interface Child {
  readonly member: string
  readonly process: ChildProcess
  /** Resolves when it has exited, and its machines are handed over. */
  readonly ended: Promise<void>
}

/**
 * If this variable is set, the command runs as one fetcher of a pool. The value is its member name.
 */
export const MEMBER_VARIABLE = '_ROLLCALL_FETCHER'
export const MACHINES_PER_FETCHER = 500

const READ_EVERY_MS = 1_000
/** The minimum time between starts of a fetcher that keeps crashing. */
const RESTART_EVERY_MS = 5_000
const KILL_AFTER_MS = 8_000

/** Returns how many of the `desired` fetchers one of `commands` runs. */
export function shareOf(desired: number, commands: number, isLeading: boolean): number {
  const each = Math.max(1, Math.round(desired / commands))
  return isLeading ? Math.max(1, desired - each * (commands - 1)) : each
}

export class Pool {
  readonly #options: PoolOptions
  readonly #quietLog: Logger
  readonly #running = new Set<Child>()
  readonly #ending = new Set<Promise<void>>()
  readonly #bell = new Bell()
  #isLeading = false
  #size = 0
  #mayStartMs = 0

  constructor(options: PoolOptions) {
    this.#options = options
    this.#quietLog = withoutRepeats(options.log, options.clock)
  }

  /** Resolves when `signal` has aborted, and all fetchers have ended. */
  async run(signal: AbortSignal): Promise<void> {
    try {
      await together(
        { run: (either) => this.#campaign(either) },
        { run: (either) => this.#follow(either) },
      ).run(signal)
    } finally {
      await Promise.all(this.#ending)
    }
  }

  async #campaign(signal: AbortSignal): Promise<void> {
    const { client, election, ttlMs } = this.#options
    const lead = async (own: { readonly signal: AbortSignal }): Promise<void> => {
      this.#isLeading = true
      this.#bell.ring()
      await untilAborted(own.signal)
      this.#isLeading = false
    }
    const options = { signal, ...present({ ttlMs }) }
    try {
      while (!signal.aborted) await client.lead(election, lead, options)
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted) {
        const size = await this.#share(signal)
        if (!signal.aborted) this.#resize(size)
        await this.#bell.wait(this.#options.clock, READ_EVERY_MS, signal)
      }
    } finally {
      for (const child of this.#running) this.#stop(child)
    }
  }

  /**
   * Returns how many fetchers to run on this machine. If the registry does not answer, the number
   * stays the same. If the group is missing, a fetcher creates it again.
   */
  async #share(signal: AbortSignal): Promise<number> {
    const { client, group, election } = this.#options
    try {
      const [{ desiredMembers, shards }, { queue }] = await Promise.all([
        client.groups.get(group, { signal }),
        client.elections.get(election, { signal }),
      ])
      const desired = desiredMembers ?? Math.ceil(shards / MACHINES_PER_FETCHER)
      if (queue.length > 0) return shareOf(desired, queue.length, this.#isLeading)
    } catch (error) {
      if (!signal.aborted) this.#warn(error, 'could not read the number of fetchers, waiting')
    }
    return Math.max(this.#size, 1)
  }

  #resize(size: number): void {
    const { group, report, clock } = this.#options
    if (size !== this.#size) {
      report({ group, fetchers: size }, `Runs ${countText(size, 'fetcher')} on this machine.`)
    }
    this.#size = size
    for (const child of [...this.#running].slice(size)) this.#stop(child)
    if (clock.monotonicMs() < this.#mayStartMs) return
    while (this.#running.size < size) this.#start()
  }

  #start(): void {
    const { command, env, hostname, clock, log } = this.#options
    const member = `${hostname.replace(/[^\w.-]/g, '-').slice(0, 64)}:${randomUUID().slice(0, 8)}`
    const startedMs = clock.monotonicMs()
    // The pipe closes when this process ends in any way, and the fetcher then hands over.
    const spawned = spawn(process.execPath, [...process.execArgv, ...command], {
      env: { ...env, [MEMBER_VARIABLE]: member, ROLLCALL_PARENT_PIPE: '1' },
      stdio: ['pipe', 'inherit', 'inherit'],
    })
    const exited = new Promise<string | number | null>((resolve) => {
      spawned.on('error', ({ message }) => resolve(message))
      spawned.on('exit', (code, signal) => resolve(signal ?? code))
    })
    const ended = exited.then(async (ending) => {
      this.#running.delete(child)
      this.#mayStartMs = Math.max(this.#mayStartMs, startedMs + RESTART_EVERY_MS)
      if (ending !== 0) {
        log.warn({ member, reason: `${member} has ended with ${ending}.` }, 'a fetcher has failed')
        await this.#handOver(member).catch((error: unknown) => {
          this.#warn(error, 'its machines wait for the end of its lease')
        })
      }
      this.#ending.delete(ended)
    })
    const child: Child = { member, process: spawned, ended }
    this.#running.add(child)
    this.#ending.add(ended)
  }

  #stop(child: Child): void {
    this.#running.delete(child)
    child.process.stdin?.destroy()
    const kill = (): void => void child.process.kill('SIGKILL')
    void child.ended.then(this.#options.clock.after(KILL_AFTER_MS, kill))
  }

  /**
   * Saves the checkpoints of a crashed fetcher and removes it from the group, as it would have done
   * when stopping. The next owner of a machine may use another folder, and then knows only the
   * checkpoint.
   */
  async #handOver(member: string): Promise<void> {
    const { client, group, store } = this.#options
    const { members } = await client.groups.get(group, { consistency: 'linearizable' })
    const inc = members.find(({ id }) => id === member)?.inc
    if (inc === undefined) return
    const joined = { group, member, inc }
    const { shards = [] } = (await client.groups.assignment(joined)) ?? {}
    const saves = shards.map(async ({ id: shard, token }) => {
      const stored = store.progressOf?.(shard)
      const saved = stored && checkpointIn(await client.groups.checkpoint(group, shard))
      if (!stored || (saved && !isAfter(stored, saved))) return
      await client.groups.saveCheckpoint(joined, { shard, token, data: JSON.stringify(stored) })
    })
    await Promise.all(saves)
    await client.groups.leave(joined, { returns: false })
  }

  #warn(error: unknown, message: string): void {
    if (!isRegistryError(error)) throw error
    this.#quietLog.warn({ group: this.#options.group, reason: error.message }, message)
  }
}
