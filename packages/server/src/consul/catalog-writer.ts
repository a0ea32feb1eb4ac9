/**
 * Handles writes in which the caller names the Consul node itself, as in `catalog/register`.
 *
 * If such a caller overwrites the node, services or checks of an agent, Consul's agent undoes the
 * change within a minute. Tools rely on that, and write back whole entries to change one tag.
 * Nothing would undo the change here, so these parts of a request have no effect.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { invalidArgument } from '@rollcall/protocol'
import { chunksOf } from '@rollcall/runtime'
import type { WantedCheck } from './definition.ts'
import { isOfAgent, isService } from './ids.ts'
import type { SharedState } from './parts.ts'
import { isMadeByAgent } from './maintenance.ts'
import { Registrar, type RegistrationChange, type ServiceRegistration } from './registrar.ts'
import type { IndexedRegistration } from './registration-index.ts'
import { NODE_ID, type Registration } from './registration.ts'
import { nodeFieldsOf, nodeKeyOf, withNode, type NodeFields } from './node-record.ts'
import type { CallerOperations } from './service-rights.ts'

export interface CatalogEntry extends Pick<ServiceRegistration, 'from'> {
  readonly node: NodeFields
  /** Whether a node that exists keeps its address and metadata. A new node then needs no address. */
  readonly keepsNode: boolean
  readonly service?: Pick<ServiceRegistration, 'service' | 'facts'> & {
    readonly kept: Omit<Registration, keyof NodeFields>
  }
  /** The checks, by the id of their service. The checks of the node are under `NODE_ID`. */
  readonly checks: ReadonlyMap<string, readonly WantedCheck[]>
}

const WRITES_AT_ONCE = 100

type Write = (more: Pick<RegistrationChange, 'isDryRun'>) => Promise<unknown>

export class CatalogWriter {
  readonly #shared: SharedState
  readonly #operations: CallerOperations
  readonly #registrar: Registrar

  constructor(shared: SharedState, operations: CallerOperations) {
    this.#shared = shared
    this.#operations = operations
    this.#registrar = new Registrar(shared, operations)
  }

  async register(entry: CatalogEntry): Promise<void> {
    const stored = this.#shared.index.nodeNamed(entry.node.node)
    const known = stored ?? this.#registrar.resolver.firstOn(entry.node.node)
    const node = this.#nodeFor(entry, known)
    const isMoved = !!known && !isDeepStrictEqual(node, nodeFieldsOf(known.registration))
    const isBare = !entry.service && entry.checks.size === 0
    const writesNode = isBare || entry.checks.has(NODE_ID) || (isMoved && !!stored)
    const writes = [
      ...(writesNode ? [this.#nodeWrite(entry, node, known)] : []),
      ...this.#checkWrites(entry),
    ]
    // A refusal of any part must change nothing. The service is written first, so only the others
    // need a dry run.
    if (entry.service || writes.length > 1)
      for (const write of writes) await write({ isDryRun: true })
    await this.#registerService(entry, node)
    for (const write of writes) await write({})
    if (isMoved || isBare) await this.#spread(node)
  }

  /**
   * Deregisters a service. If it was the last service of its node, the node remains, provided that
   * the caller may write nodes.
   */
  async deregisterService(name: string, id: string): Promise<void> {
    const old = this.#registrar.resolver.firstOn(name, id)
    await this.#registrar.deregister({ node: name, by: 'id', id })
    const isEmpty = this.#shared.index.find('node', name).size === 0
    if (!old || isOfAgent(old) || !isEmpty) return
    if (!this.#mayWriteNode(name) || !this.#shared.canStoreNodes()) return
    const node = { ...nodeFieldsOf(old.registration), via: 'catalog' } as const
    await this.#registrar.changeNode(node, { from: undefined })
  }

  #nodeFor({ node, keepsNode }: CatalogEntry, known: IndexedRegistration | undefined): NodeFields {
    if (!known && !keepsNode && node.nodeAddress === undefined) {
      throw invalidArgument('Must provide the Address of the node.', { field: 'Address' })
    }
    if (!known) return node
    const old = nodeFieldsOf(known.registration)
    if (keepsNode || node.nodeAddress === undefined || isOfAgent(known)) return old
    // Teams put their services on a node that they may not write, and need not repeat its metadata.
    const isOutsider = !isService(known) && !this.#mayWriteNode(node.node)
    return isOutsider && node.nodeAddress === old.nodeAddress ? old : node
  }

  #nodeWrite(
    { checks, from }: CatalogEntry,
    node: NodeFields,
    known: IndexedRegistration | undefined,
  ): Write {
    const via = known && isOfAgent(known) ? {} : ({ via: 'catalog' } as const)
    const added = notOfAgent(checks.get(NODE_ID) ?? [], known)
    const edit = (old: Registration): Registration => withNode(old, node)
    return (more) => this.#registrar.changeNode({ ...node, ...via }, { added, edit, from, ...more })
  }

  /**
   * Returns the writes for checks that belong to services other than the service in the request.
   */
  #checkWrites({ node: { node }, service, checks, from }: CatalogEntry): Write[] {
    const ids = [...checks.keys()].filter((id) => id !== NODE_ID && id !== service?.kept.id)
    return ids.map((id) => {
      const found = this.#registrar.resolver.toWrite('persistent.register', { node, by: 'id', id })
      if (!found[0]) {
        const message = 'Invalid check: the node has no service with its ServiceID; add Service.'
        throw invalidArgument(message, { field: 'Check' })
      }
      const added = notOfAgent(checks.get(id) ?? [], found[0])
      return (more) => this.#registrar.changeAll(found, { added, from, ...more })
    })
  }

  async #registerService(entry: CatalogEntry, node: NodeFields): Promise<void> {
    if (!entry.service) return
    const {
      from,
      service: { kept, service, facts },
    } = entry
    const checks = entry.checks.get(kept.id) ?? []
    const old = this.#registrar.resolver.firstOn(node.node, kept.id)
    if (old && isOfAgent(old)) {
      const tags = old.registration.tagOverride === true ? facts.tags : undefined
      await this.#registrar.changeAll([old], { added: notOfAgent(checks, old), tags, from })
      return
    }
    // The address of an agent may be loopback, where the clients of this service would not find it.
    const sent = entry.keepsNode ? undefined : entry.node.nodeAddress
    const address = kept.address ?? (sent === (node.nodeAddress ?? node.node) ? undefined : sent)
    // `Object.assign` is used because a spread followed by new fields is slow in Node 20. The order
    // of the fields matters, because it is stored.
    const onNode = Object.assign({}, kept, { address }, node)
    const registration = Object.assign(onNode, { via: 'catalog' } as const)
    await this.#registrar.register({
      service,
      facts,
      registration,
      checks,
      replacesChecks: false,
      from,
    })
  }

  /**
   * Copies the new address and metadata of a node to those of its services that the caller may
   * write.
   */
  async #spread(node: NodeFields): Promise<void> {
    const outdated = [...this.#shared.index.find('node', node.node)].filter(
      (one) =>
        !isOfAgent(one) &&
        !isDeepStrictEqual(nodeFieldsOf(one.registration), node) &&
        this.#registrar.resolver.writable.among(one),
    )
    const edit = (old: Registration): Registration => withNode(old, node)
    for (const some of chunksOf(outdated, WRITES_AT_ONCE)) {
      await this.#registrar.changeAll(some, { edit, from: undefined })
    }
  }

  #mayWriteNode(name: string): boolean {
    const key = nodeKeyOf(this.#operations.instances.place, name)
    return this.#registrar.resolver.rights.may('write', key)
  }
}

/** Omits the checks that the agent of a registration runs or times itself. */
function notOfAgent(
  checks: readonly WantedCheck[],
  old: IndexedRegistration | undefined,
): readonly WantedCheck[] {
  if (!old || !isOfAgent(old)) return checks
  const own = (old.registration.checks ?? []).filter(({ type }) => type).map(({ id }) => id)
  return checks.filter(({ kept: { id } }) => !own.includes(id) && !isMadeByAgent(id))
}
