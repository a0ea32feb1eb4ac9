/**
 * Makes the `serfHealth` check of a Consul node follow the machine on which Rollcall's agent runs.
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
import { CONSUL_NODE_SERVICE, LIMITS } from '@rollcall/protocol'
import { inSlices, Slices } from '@rollcall/runtime'
import { checksOf } from '../instances/index.ts'
import { Absences, hostsOfMachine, isReport, rankFor } from '../bridges/index.ts'
import { isService } from './ids.ts'
import { namesOf } from './machine-names.ts'
import { NODE_CHECKS } from './maintenance.ts'
import type { Registrar } from './registrar.ts'
import type { IndexedRegistration } from './registration-index.ts'
import type { Registration } from './registration.ts'
import { nodeFieldsOf, nodeOfAgent, type NodeFields } from './node-record.ts'
import type { ConsulParts, DueWrite } from './parts.ts'
import { aliveTie, stateIn } from './ties.ts'

export interface DesertedNode {
  readonly node: string
  /** The id of the node's instance in `infra.consul-node`. */
  readonly id: string
}

/**
 * How long a machine must be absent before its node fails. An agent that restarts is back within
 * this time.
 */
export const GONE_AFTER_MS = 10_000
/** The longest time for which a failed node is kept. Consul removes a node after the same time. */
export const REMOVED_AFTER_MS = 72 * 3_600_000

export class Liveness {
  readonly #parts: ConsulParts
  /** A registrar with all rights. */
  readonly #registrar: Registrar
  /** After a start of this node, an agent has one ttl to register again. */
  readonly #absences = new Absences({ graceMs: LIMITS.ttlDefaultMs })

  constructor(parts: ConsulParts, registrar: Registrar) {
    this.#parts = parts
    this.#registrar = registrar
  }

  /**
   * Notes whether this node can hear agents. Call it about every second, even while `look` or its
   * writes are still running.
   */
  listen(): void {
    const { clock, isHearing, sightings } = this.#parts
    this.#absences.listen(clock.monotonicMs(), isHearing() && !sightings.isProtected)
  }

  /** Reports the check of each bound node, and returns the writes to the catalog that are due. */
  async look(): Promise<DueWrite[]> {
    const { index, clock, sightings } = this.#parts
    const slices = new Slices(clock)
    await sightings.follow(() => slices.pause())
    const writes: DueWrite[] = []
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
    const { index, clock } = this.#parts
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
    return Array.from(this.#parts.index.find('node', node)).some(
      (one) =>
        isService(one) &&
        checksOf(one.instance.record.content.persistence).some(
          ({ ofNode, status }) => !ofNode && status === 'passing',
        ),
    )
  }

  #judge(node: IndexedRegistration, machine: string): DueWrite[] {
    const { instances, persistent, clock } = this.#parts
    const isPresent = this.#parts.sightings.of(machine) !== undefined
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
   * Maps the names of Consul nodes to the machines on which Rollcall's agent runs. The value is
   * undefined for an address that several machines share, such as the address of a container
   * bridge.
   */
  async #machinesOfNodes(slices: Slices): Promise<Map<string, string | undefined>> {
    const found = new Map<string, string | undefined>()
    for (const machine of this.#parts.sightings.hostnames) {
      const shown = this.#parts.sightings.of(machine)?.shown
      for (const name of shown && !isReport(shown) ? namesOf(shown) : []) {
        if (this.#isUsed(name, isOfOwnAgent)) found.set(name, found.has(name) ? undefined : machine)
      }
      if (slices.isOver()) await slices.pause()
    }
    return found
  }

  #isUsed(name: string, counts: (one: IndexedRegistration) => boolean): boolean {
    const { index, catalog } = this.#parts
    for (const one of index.find('node', name)) if (counts(one)) return true
    return catalog.sessions.byTie().has(aliveTie(name))
  }

  #bind(name: string, machine: string): DueWrite[] {
    const { index, sightings } = this.#parts
    const stored = index.nodeNamed(name)?.registration
    const isBound = stored?.machine !== undefined && sightings.of(stored.machine) !== undefined
    if (isBound || stored?.via === 'catalog' || !this.#mayBind(name)) return []
    const edit = (old: Registration): Registration => ({ ...old, machine })
    return [
      () => this.#registrar.changeNode(this.#fieldsOf(name, machine), { edit, from: undefined }),
    ]
  }

  /**
   * Whether this server may bind a Consul node to its machine. Only one server does so, and only if
   * it knows all instances.
   */
  #mayBind(name: string): boolean {
    const { instances, nodes, canStoreNodes } = this.#parts
    const isFirst = rankFor(name, nodes.live)[0] === instances.place.node
    return isFirst && instances.gapToPeers === undefined && canStoreNodes()
  }

  /**
   * Returns the fields of a Consul node. If only sessions refer to the node, it gets the first
   * address of its machine.
   */
  #fieldsOf(name: string, machine: string): NodeFields {
    const [first] = this.#parts.index.find('node', name)
    if (first) return nodeFieldsOf(first.registration)
    const metadata = this.#parts.sightings.of(machine)?.shown.record.content.metadata ?? {}
    return nodeOfAgent({ name, address: isIP(name) === 0 ? hostsOfMachine(metadata)[0] : name })
  }

  async #remove(node: string, machine: string): Promise<void> {
    await this.#registrar.deregister({ node })
    this.#parts.log.info({ node, machine }, 'removed a node of Consul whose machine is gone')
  }
}

function isOfOwnAgent({ registration }: IndexedRegistration): boolean {
  return registration.via === undefined
}
