/**
 * The last reading of each machine of an application that this node calls. Most machines know the
 * same resources, so each name is kept once, with the number of its machines.
 *
 * @module
 */

import type { CallMachine } from '@rollcall/sentinel'
import type { CalledMachine } from '../callers.ts'
import type { Reading } from './machine-readings.ts'
import { Polls } from './polls.ts'
import { nodeCoverageOf, type NodeCoverage, type TrafficOptions } from './share.ts'
import { SharedLogs } from './shared-logs.ts'

export interface ResourceSource {
  readonly read: (call: CallMachine, isLogShared: () => Promise<boolean>) => Promise<Reading>
  /** Returns how long a reading is reused, given the number of rows of all machines. */
  readonly everyMs: (rows: number) => number
}

interface AppResourcesOptions extends ResourceSource, Pick<TrafficOptions, 'port' | 'clock'> {
  /** Returns by how many bytes the lists of all applications may grow. */
  readonly roomOfNode: () => number
}

interface KnownName {
  readonly name: string
  machines: number
}

interface MachineRows {
  readonly names: readonly KnownName[]
  readonly numbers: Float64Array
}

/**
 * The size limit for the distinct resource names, which must fit into an answer to another node.
 */
const NAMES_MAX_BYTES = 4 * 1_024 * 1_024
/** The size limit for the names that one machine adds, which leaves room for the other machines. */
const MACHINE_NAMES_MAX_BYTES = NAMES_MAX_BYTES / 2
const NAME_BYTES = 64
const REFERENCE_BYTES = 8
const NO_NUMBERS = new Float64Array()

export class AppResources {
  readonly sharedLogs: SharedLogs
  readonly #options: AppResourcesOptions
  readonly #polls: Polls
  readonly #names = new Map<string, KnownName>()
  readonly #machines = new Map<string, MachineRows>()
  #own: ReadonlySet<string> = new Set()
  #nameBytes = 0
  #numberBytes = 0
  #references = 0

  constructor(options: AppResourcesOptions) {
    this.#options = options
    this.sharedLogs = new SharedLogs(options.clock)
    const everyMs = (): number => options.everyMs(this.#references)
    this.#polls = new Polls({ fetch: this.#fetch.bind(this), everyMs, clock: options.clock })
  }

  /** The size in bytes. */
  get size(): number {
    return this.#nameBytes + this.#numberBytes + this.#references * REFERENCE_BYTES
  }

  names(): readonly Readonly<KnownName>[] {
    return [...this.#names.values()]
  }

  /** Returns the rows by machine. Later readings do not change the result. */
  rows(): ReadonlyMap<string, MachineRows> {
    return new Map(this.#machines)
  }

  /** Reads the machines that are due, and forgets those that are not in the list. */
  async refresh(machines: readonly CalledMachine[]): Promise<NodeCoverage> {
    this.#own = new Set(machines.map(({ id }) => id))
    for (const id of this.#machines.keys()) if (!this.#own.has(id)) this.#remove(id)
    await this.#polls.refresh(machines)
    return nodeCoverageOf(this.#polls.problems())
  }

  async #fetch(machine: CalledMachine): Promise<string | undefined> {
    const { read, port } = this.#options
    const call: CallMachine = (command) => port.call(machine, command)
    const reading = await read(call, () => this.sharedLogs.isShared(machine.id, call))
    const { names, numbers = NO_NUMBERS, problem } = reading
    this.#remove(machine.id)
    if (!names || !this.#own.has(machine.id)) return problem
    const isAdded = this.#add(machine.id, names, numbers)
    return isAdded ? problem : 'its resources exceed the limit for names of resources'
  }

  #add(machine: string, names: readonly string[], numbers: Float64Array): boolean {
    const bytes = names.reduce((sum, name) => sum + (this.#names.has(name) ? 0 : sizeOf(name)), 0)
    if (bytes > Math.min(MACHINE_NAMES_MAX_BYTES, NAMES_MAX_BYTES - this.#nameBytes)) return false
    const rowBytes = names.length * REFERENCE_BYTES + numbers.byteLength
    if (bytes + rowBytes > this.#options.roomOfNode()) return false
    const list = names.map((name) => this.#names.get(name) ?? { name, machines: 0 })
    for (const known of list) {
      known.machines += 1
      this.#names.set(known.name, known)
    }
    this.#machines.set(machine, { names: list, numbers })
    this.#nameBytes += bytes
    this.#numberBytes += numbers.byteLength
    this.#references += list.length
    return true
  }

  #remove(machine: string): void {
    const rows = this.#machines.get(machine)
    if (!rows) return
    for (const known of rows.names) {
      known.machines -= 1
      if (known.machines > 0) continue
      this.#names.delete(known.name)
      this.#nameBytes -= sizeOf(known.name)
    }
    this.#references -= rows.names.length
    this.#numberBytes -= rows.numbers.byteLength
    this.#machines.delete(machine)
  }
}

function sizeOf(name: string): number {
  return NAME_BYTES + Buffer.byteLength(JSON.stringify(name))
}
