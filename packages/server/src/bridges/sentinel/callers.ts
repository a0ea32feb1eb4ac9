/**
 * Divides the healthy machines of an application among the nodes that can call them.
 *
 * @module
 */

import type { CommandPort } from '@rollcall/sentinel'
import type { CallOrigin, CallRule } from '../../security/index.ts'
import { rankFor, type CallingNodes } from '../calls/calling-nodes.ts'
import type { SentinelDirectory } from './directory.ts'
import { machineAddressOf, recordOf, reportsGateway, type SentinelMachine } from './machine.ts'
import { ORIGIN_KEY, type Origins } from './origin.ts'

export interface CalledMachine extends SentinelMachine {
  /** The version of its Sentinel client. */
  readonly version: string
  /** The time of its first heartbeat, in epoch milliseconds. */
  readonly registeredAtMs: number
  /** Whether its heartbeats say that it is a gateway. */
  readonly reportsGateway: boolean
  /** Undefined if no node that calls machines has accepted its last heartbeat. */
  readonly origin: CallOrigin | undefined
  /**
   * The node that calls the machine, or that explains why it does not: see `CommandPort.refusal`.
   */
  readonly node: string
}

export type Callee = Pick<CalledMachine, 'ip' | 'port' | 'origin'>

/** The port through which a node calls machines. */
export type MachinePort = CommandPort<Callee>

/** Returns why the call rule forbids calling a machine, or undefined if it allows that. */
export function callRefusal(rule: CallRule, { ip, port, origin }: Callee): string | undefined {
  return rule.refusal({ request: 'heartbeat', origin }, ip, port)
}

export interface SentinelCallersOptions {
  /** The id of this node. */
  readonly node: string
  readonly nodes: Pick<CallingNodes, 'live'>
  readonly directory: Pick<SentinelDirectory, 'healthy'>
  readonly origins: Pick<Origins, 'read'>
}

export class SentinelCallers {
  readonly #options: SentinelCallersOptions
  /**
   * Caches the origin for the content of each instance, because verifying its signature is the most
   * expensive step.
   */
  readonly #origins = new WeakMap<object, CallOrigin | undefined>()

  constructor(options: SentinelCallersOptions) {
    this.#options = options
  }

  /** The healthy machines of an application. */
  all(app: string): readonly CalledMachine[] {
    const { directory, nodes, origins, node: self } = this.#options
    return directory.healthy(app).flatMap((shown) => {
      const { id } = shown
      const { content } = shown.record
      const address = machineAddressOf(id)
      if (!address) return []
      const { hostname, version, registeredAtMs } = content
      const machine = { app, id, ...address, hostname, version, registeredAtMs }
      if (!this.#origins.has(content)) {
        this.#origins.set(content, origins.read(machine, content.metadata[ORIGIN_KEY]))
      }
      const origin = this.#origins.get(content)
      // An origin names a machine only if no other machine may call the address.
      const near = nodes.live.filter((node) => node.machine === origin?.machine)
      const able = near.length > 0 ? near : nodes.live
      const node = rankFor(`${app}/${id}`, able)[0] ?? self
      return [{ ...machine, reportsGateway: reportsGateway(recordOf(shown)), origin, node }]
    })
  }

  /** The healthy machines of an application that this node calls. */
  own(app: string): readonly CalledMachine[] {
    return this.all(app).filter(({ node }) => node === this.#options.node)
  }
}
