/**
 * One fetcher: a member of the worker group, which reads the log of each of its machines.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import type { OwnShard, RollcallClient, WorkOptions, WorkShard } from '@rollcall/client'
import { LinkedSignal, untilAborted, withoutRepeats, type Logger } from '@rollcall/runtime'
import { CommandPort, secondOf, type CallMachine } from '@rollcall/sentinel'
import { Backlog } from './backlog.ts'
import { Delivery } from './delivery.ts'
import { MachineFetch } from './machine-fetch.ts'
import type { OutboxParts } from './outbox.ts'
import { Permits, type PermitsOptions } from './permits.ts'
import { checkpointIn, machineOf, type FetchedMachine, type Progress, type Store } from './store.ts'

export interface FetcherOptions extends OutboxParts {
  readonly client: Pick<RollcallClient, 'work'> & Pick<PermitsOptions, 'sentinel'>
  readonly group: string
  readonly work: Omit<WorkOptions, 'run' | 'signal'>
  readonly store: Store
  readonly hostname: string
  readonly everyMs: number
  readonly backfillMs: number
}

const SOCKETS_MAX = 512
/**
 * The limits for a metrics request. They are generous, because Sentinel searches its files for an
 * old second, and resources may have long names.
 */
const METRIC_CALL = { timeoutMs: 10_000, maxBytes: 16 * 1_024 * 1_024 }
/** Limits the checkpoint rate of a fetcher, since each checkpoint is a write to the catalog. */
const CHECKPOINTS_PER_SECOND = 20
/**
 * How long a stopping fetcher waits for its store. The next owner of a machine rereads whatever was
 * not stored.
 */
const STOP_WITHIN_MS = 5_000

export class Fetcher {
  readonly #options: FetcherOptions
  readonly #permits: Permits
  readonly #port: CommandPort<FetchedMachine>
  readonly #backlog = new Backlog()
  readonly #givingUp = new AbortController()
  readonly #quietLog: Logger
  readonly #salt: number
  #machines = 0

  constructor(options: FetcherOptions) {
    const { client, hostname, clock, log } = options
    this.#options = options
    this.#salt = options.random()
    this.#permits = new Permits({ sentinel: client.sentinel, hostname, clock })
    this.#port = new CommandPort({
      refusal: (machine) => this.#permits.refusal(machine),
      socketsMax: SOCKETS_MAX,
      onCall: () => {},
      clock,
    })
    this.#quietLog = withoutRepeats(log, clock)
  }

  /** Resolves when `signal` has aborted, and the machines are handed over. */
  async run(signal: AbortSignal): Promise<void> {
    const { client, group, work, clock } = this.#options
    void untilAborted(signal).then(() => {
      this.#port.close()
      clock.after(STOP_WITHIN_MS, () => this.#givingUp.abort(), 'background')
    })
    await client.work(group, { ...work, signal, run: (shard, own) => this.#fetch(shard, own) })
  }

  async #fetch({ id }: WorkShard, own: OwnShard): Promise<void> {
    const machine = machineOf(id)
    if (!machine) throw new Error('It is not a Sentinel machine.')
    this.#machines += 1
    try {
      const problem = await this.#follow(machine, own)
      if (problem !== undefined) throw new Error(`Its metrics cannot be read: ${problem}.`)
    } finally {
      this.#machines -= 1
    }
  }

  async #follow(machine: FetchedMachine, own: OwnShard): Promise<string | undefined> {
    const { store, everyMs, clock, random, log } = this.#options
    const { signal } = own
    const writer = store.open(machine, checkpointIn(own.checkpoint))
    const start = writer.start ?? (await this.#begin(own))
    // After `signal`, the lines that wait are still stored: the machine may be gone for good.
    using givingUp = new LinkedSignal(own.lost, this.#givingUp.signal)
    const common = { backlog: this.#backlog, clock }
    const delivery = new Delivery({
      ...common,
      machine,
      writer,
      save: own.save,
      saveEveryMs: () => (1_000 * this.#machines) / CHECKPOINTS_PER_SECOND,
      signal: givingUp.signal,
      random,
      log,
      quietLog: this.#quietLog,
    })
    const call: CallMachine = (command) =>
      this.#port.call(machine, command.name === 'metric' ? { ...METRIC_CALL, ...command } : command)
    const permit = (): Promise<void> => this.#permits.update(machine)
    const doubt = (why: string): void =>
      this.#quietLog.warn({ reason: `${machine.shard}: ${why}.` }, 'metrics may be wrong')
    const options = { ...common, call, permit, doubt, delivery, everyMs, signal }
    const fetch = new MachineFetch(start, { ...options, phaseMs: this.#phaseOf(machine) })
    const problem = await fetch.run().catch((error: unknown) => {
      if (error !== signal.reason) throw error
      return undefined
    })
    await delivery.end(fetch.progress)
    return problem
  }

  /**
   * Returns the offset at which a machine is polled, to spread the requests over time. The machines
   * of an application are polled together, so that a folder store gets their sum in one line.
   */
  #phaseOf({ app }: FetchedMachine): number {
    const hash = createHash('sha256').update(`${this.#salt} ${app}`).digest()
    return hash.readUInt32BE() % this.#options.everyMs
  }

  /** Saves the start of a new machine first, so that every later owner counts from the same second. */
  async #begin(own: OwnShard): Promise<Progress> {
    const { clock, backfillMs } = this.#options
    const atMs = secondOf(clock.wallMs() - backfillMs)
    const start = { position: { atMs, lines: 0 }, offsetMs: 0, readToMs: atMs }
    await own.save(JSON.stringify(start))
    return start
  }
}
