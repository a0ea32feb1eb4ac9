/**
 * Lets the check `serfHealth` of a node follow the machine on which Rollcall's agent runs.
 *
 * ```
 *            a machine has its name     the machine is absent     72 h later, or when it
 *            or its address             for 10 s                  has no service
 *  unbound ─────────────────▶ passing ◀──────────────▶ critical ──────────────▶ removed
 * ```
 *
 * @module
 */

import { isIP } from 'node:net'
import { CONSUL_NODE_SERVICE, isLoopback, LIMITS } from '@rollcall/protocol'
import { inSlices, Slices, type Clock, type Logger } from '@rollcall/runtime'
import { type Catalog } from '../../catalog/index.ts'
import { checksOf, type InstancePlane, type ShownInstance } from '../../instances/index.ts'
import type { PersistentInstances } from '../checks/persistent-instances.ts'
import { isService } from './ids.ts'
import { NODE_CHECKS } from './maintenance.ts'
import type { Registrar } from './registrar.ts'
import type { Indexed, RegistrationIndex } from './registration-index.ts'
import type { Registration } from './registration.ts'
import { hostsOfMachine } from '../locations/locations.ts'
import { Absences } from '../machines/absences.ts'
import { isReport } from '../machines/machine-reports.ts'
import type { Sightings } from '../machines/sightings.ts'
import { nodeFieldsOf, nodeOfAgent, type NodeFields } from './node-record.ts'
import { aliveTie, stateIn } from './ties.ts'

export interface LivenessOptions {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'sessions'>
  readonly persistent: Pick<PersistentInstances, 'report'>
  readonly sightings: Sightings
  readonly index: RegistrationIndex
  /** Has all rights. */
  readonly registrar: Registrar
  /** Whether this node would receive the heartbeats of agents. */
  readonly isHearing: () => boolean
  /** Whether this server is the one that binds the node of Consul with this name to its machine. */
  readonly binds: (name: string) => boolean
  readonly clock: Clock
  readonly log: Logger
}

export interface DesertedNode {
  readonly node: string
  /** Of its instance in `infra.consul-node`. */
  readonly id: string
}

export type Write = () => Promise<void>

/** An agent that restarts is back within this time. */
export const GONE_AFTER_MS = 10_000
/** As Consul removes a failed node. */
export const REMOVED_AFTER_MS = 72 * 3_600_000

export class Liveness {
  readonly #options: LivenessOptions
  readonly #sightings: Sightings
  /** After a start of this node, an agent has one ttl to register again. */
  readonly #absences = new Absences({ graceMs: LIMITS.ttlDefaultMs })

  constructor(options: LivenessOptions) {
    this.#options = options
    this.#sightings = options.sightings
  }

  /** Call it about every second, also while a look or its writes take longer. */
  listen(): void {
    const { clock, isHearing } = this.#options
    this.#absences.listen(clock.monotonicMs(), isHearing() && !this.#sightings.isProtected)
  }

  /** Reports the check of each bound node, and returns the writes to the catalog that are due. */
  async look(): Promise<Write[]> {
    const { index, clock } = this.#options
    const slices = new Slices(clock)
    await this.#sightings.follow(() => slices.pause())
    const writes: Write[] = []
    const machines = new Set<string>()
    for (const key of Array.from(index.nodes(), (node) => node.key)) {
      const node = index.at(key)
      const machine = node?.registration.machine
      if (node && machine !== undefined) writes.push(...this.#judge(node, machine))
      machines.add(machine ?? '')
      if (slices.isOver()) await slices.pause()
    }
    this.#absences.keep(machines)
    for (const [name, machine] of await this.#machinesOfNodes(slices)) {
      if (machine !== undefined) writes.push(...this.#bind(name, machine))
    }
    return writes
  }

  /** Returns the nodes whose agent is gone although a check of a service shows that the machine runs. */
  async deserted(): Promise<DesertedNode[]> {
    const { index, clock } = this.#options
    const found: DesertedNode[] = []
    await inSlices(clock, Array.from(index.nodes()), ({ key, instance, registration }) => {
      const { node, machine } = registration
      const isGone = stateIn(instance.record, NODE_CHECKS.alive)?.status === 'critical'
      if (machine !== undefined && isGone && this.#hasPassingService(node))
        found.push({ node, id: key.id })
    })
    return found
  }

  #hasPassingService(node: string): boolean {
    return Array.from(this.#options.index.find('node', node)).some(
      (one) =>
        isService(one) &&
        checksOf(one.instance.record.content.persistence).some(
          ({ ofNode, status }) => !ofNode && status === 'passing',
        ),
    )
  }

  #judge(node: Indexed, machine: string): Write[] {
    const { instances, persistent, clock } = this.#options
    const isPresent = this.#sightings.of(machine) !== undefined
    if (isPresent) this.#absences.present(machine)
    if (!isPresent && this.#absences.absent(machine) < GONE_AFTER_MS) return []
    if (!instances.persistent.renewalsOf(node.key).isHome) return []
    const [key, status] = [NODE_CHECKS.alive, isPresent ? 'passing' : 'critical'] as const
    const state = stateIn(node.instance.record, key)
    if (state?.status !== status) {
      const note = isPresent
        ? ''
        : `the agent of the machine "${machine}" is gone; start it, or cancel the node in ${CONSUL_NODE_SERVICE}`
      persistent.report(node.key, { key, status, note })
      return []
    }
    const isOver = clock.wallMs() - (state.sinceMs ?? Infinity) >= REMOVED_AFTER_MS
    const { node: name, checks } = node.registration
    const isDue = !isPresent && (isOver || (!checks && !this.#isUsed(name, isService)))
    return isDue ? [() => this.#remove(name, machine)] : []
  }

  /**
   * The machines with an agent of Rollcall, by the nodes that stand for them. Undefined for an address
   * that several machines have, such as that of a bridge for containers.
   */
  async #machinesOfNodes(slices: Slices): Promise<Map<string, string | undefined>> {
    const found = new Map<string, string | undefined>()
    for (const machine of this.#sightings.hostnames) {
      const shown = this.#sightings.of(machine)?.shown
      for (const name of shown && !isReport(shown) ? namesOf(shown) : []) {
        if (this.#isUsed(name, isOfOwnAgent)) found.set(name, found.has(name) ? undefined : machine)
      }
      if (slices.isOver()) await slices.pause()
    }
    return found
  }

  #isUsed(name: string, counts: (one: Indexed) => boolean): boolean {
    const { index, catalog } = this.#options
    for (const one of index.find('node', name)) if (counts(one)) return true
    return catalog.sessions.byTie().has(aliveTie(name))
  }

  #bind(name: string, machine: string): Write[] {
    const { index, registrar, binds } = this.#options
    const stored = index.nodeNamed(name)?.registration
    const isBound =
      stored?.machine !== undefined && this.#sightings.of(stored.machine) !== undefined
    if (isBound || stored?.via === 'catalog' || !binds(name)) return []
    const edit = (old: Registration): Registration => ({ ...old, machine })
    return [() => registrar.changeNode(this.#fieldsOf(name, machine), { edit, from: undefined })]
  }

  /** A node that only sessions name gets the first address of its machine. */
  #fieldsOf(name: string, machine: string): NodeFields {
    const [first] = this.#options.index.find('node', name)
    if (first) return nodeFieldsOf(first.registration)
    const metadata = this.#sightings.of(machine)?.shown.record.content.metadata ?? {}
    return nodeOfAgent({ name, address: isIP(name) === 0 ? hostsOfMachine(metadata)[0] : name })
  }

  async #remove(node: string, machine: string): Promise<void> {
    await this.#options.registrar.deregister({ node })
    this.#options.log.info({ node, machine }, 'removed a node of Consul whose machine is gone')
  }
}

function isOfOwnAgent({ registration }: Indexed): boolean {
  return registration.via === undefined
}

function namesOf({ id, record: { content } }: ShownInstance): Set<string> {
  const names = [id, content.hostname, ...hostsOfMachine(content.metadata)]
  return new Set(
    names.filter((name) => name !== '' && !isLoopback(name)).map((name) => name.toLowerCase()),
  )
}
