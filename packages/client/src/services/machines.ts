import type {
  DrainedMachine,
  Instance,
  MachineCounts,
  MachineDrain,
  MachineView,
} from '@rollcall/protocol'
import type { Calls } from '../http/calls.ts'

interface MachineScope {
  /** Leaves out the services that you may not write, instead of reporting them as failed. */
  readonly onlyWritable?: boolean | undefined
}

export interface MachineUndrainOptions extends MachineScope {
  /** Also ends the holds of other principals, if you may write all their services. */
  readonly allHolds?: boolean | undefined
  /** Ends only the hold with this reason; `''` means the hold without one. Needs nodes of 0.9.0. */
  readonly reason?: string | undefined
}

export interface MachineDrainOptions extends MachineScope {
  /** For this time, or until the undo, whatever registers on the machine is drained too. */
  readonly holdMs?: number | undefined
  readonly reason?: string | undefined
}

/**
 * The instances of a machine, in all services and envs. `host` is the hostname of the machine, or
 * one of its IP addresses. Nodes before 0.7.0 answer `route_not_found`.
 */
export class Machines {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /** Reads the instances that run on a machine, and those that may run on it. */
  async get(host: string): Promise<MachineView> {
    return (await this.#calls.send('GET /machine', { query: { host } })).body
  }

  /** Counts the instances of all known machines. Machines without instances are omitted. */
  async counts(): Promise<MachineCounts> {
    return (await this.#calls.send('GET /machine/counts', {})).body
  }

  /** Returns the name of the machine on which an instance runs, if the registry can tell. */
  async of(
    instance: Pick<Instance, 'service' | 'id' | 'env' | 'zone'>,
  ): Promise<string | undefined> {
    const { service, id, env, zone } = instance
    const request = { params: { service, id }, query: { env, zone } }
    return (await this.#calls.send('GET /services/{service}/instances/{id}/machine', request)).body
      .name
  }

  /**
   * Drains the instances of a machine. Check `gaps`, `counts.failed` and `counts.uncertain` before
   * you stop the machine. Throws `instance_not_found` for an unknown machine.
   */
  async drain(host: string, options: MachineDrainOptions = {}): Promise<MachineDrain> {
    const query = { ...scopeOf(host, options), holdMs: options.holdMs, reason: options.reason }
    return (await this.#calls.send('POST /machine/drain', { query })).body
  }

  /** Undoes `drain`, also for instances that have not registered again yet. Other drains stay. */
  async undrain(host: string, options: MachineUndrainOptions = {}): Promise<MachineDrain> {
    const { allHolds, reason } = options
    const query = { ...scopeOf(host, options), reason, ...(allHolds && { allHolds: '1' as const }) }
    return (await this.#calls.send('POST /machine/undrain', { query })).body
  }

  /** Lists the drained machines. Nodes before 0.8.0 answer `route_not_found`. */
  async drains(): Promise<DrainedMachine[]> {
    return (await this.#calls.send('GET /machine/drains', {})).body.drains
  }
}

function scopeOf(
  host: string,
  { onlyWritable }: MachineScope,
): { readonly host: string; readonly writable: '1' | undefined } {
  return { host, writable: onlyWritable ? '1' : undefined }
}
