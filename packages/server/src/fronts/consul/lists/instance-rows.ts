/**
 * Presents an instance in the formats of Consul's catalog and health APIs. The rows contain nothing
 * that differs between Rollcall nodes, since the index is a hash of the rows. A list keeps the
 * rows, but never the `InstanceRows` objects.
 *
 * @module
 */

import { hash } from 'node:crypto'
import { withDefaultKey, withRegisteredWeight } from '@rollcall/protocol'
import { NODE_ID, type NodeFields } from '../../../consul/index.ts'
import { wallMsOf, type ShownInstance } from '../../../operations/index.ts'
import {
  consulEntryOf,
  entryOfAgent,
  registrationOf,
  type ConsulCheck,
  type ConsulEntry,
} from '../entry.ts'

/** The weights that a list adds to `Meta`. `registered` omits the weight 1. */
export type AddedWeights = 'none' | 'registered' | 'all'

/** An item of a list. */
export interface ListRow {
  /** The sort key. A list shows only one row for each key. */
  readonly key: string
  readonly json: string
  /** Extra text that affects the index as `json` does, but is not sent. */
  readonly unsent?: string
  /** The row's instance. It is used for `near`, and to choose among rows with the same key. */
  readonly of?: InstanceRows
}

/**
 * Constant indexes for Consul nodes. Most nodes exist only through their instances, and have no
 * timestamps of their own.
 */
const NODE_INDEXES = { CreateIndex: 1, ModifyIndex: 1 }
/** Empty service mesh fields, since no instance is part of a mesh. */
const NO_PROXY = { MeshGateway: {}, Expose: {} }
const NO_MESH = { Proxy: NO_PROXY, Connect: {} }

interface Placement {
  readonly zone: string
  /**
   * If several registrations describe the same Consul node, the lowest rank wins: the node's own
   * registration, or else the oldest.
   */
  readonly rank: number
  /** Distinguishes instances with the same node and id. */
  readonly key: string
  readonly indexes: typeof NODE_INDEXES
}

export class InstanceRows {
  readonly entry: ConsulEntry
  readonly placement: Placement

  private constructor(entry: ConsulEntry, placement: Placement) {
    this.entry = entry
    this.placement = placement
  }

  /** Returns the rows of an instance. `record` is its current record or an earlier one. */
  static of(
    instance: ShownInstance,
    record: ShownInstance['record'],
    datacenter: string,
  ): InstanceRows {
    const { zone, id, service } = instance
    const entry = consulEntryOf(
      { service, zone, id, record, revision: 0, heldSinceMs: 0 },
      datacenter,
    )
    const { registeredAtMs, contentVersion } = record.content
    const overriddenAtMs = record.override ? wallMsOf(record.override.over) : 0
    const indexes = {
      CreateIndex: registeredAtMs,
      ModifyIndex: Math.max(registeredAtMs, wallMsOf(contentVersion), overriddenAtMs),
    }
    const rank = entry.Service.ID === NODE_ID ? 0 : registeredAtMs
    const key = `\0${service.name}\0${zone}\0${id}`
    return new InstanceRows(entry, { zone, rank, key, indexes })
  }

  /**
   * Returns the rows of a Consul node that has no registration. Any registration on that node takes
   * precedence.
   */
  static ofAgent(node: NodeFields, zone: string, datacenter: string): InstanceRows {
    const placement = { zone, rank: Number.MAX_SAFE_INTEGER, key: '', indexes: NODE_INDEXES }
    return new InstanceRows(entryOfAgent(node, datacenter), placement)
  }

  get isNode(): boolean {
    return this.entry.Service.ID === NODE_ID
  }

  /**
   * Returns the row of `/v1/health/service`. Spring's balancer reads this list and ignores `Weights`,
   * so `Meta` has the weight too.
   */
  healthRow(added: AddedWeights): ListRow {
    const { Node, Service, Checks } = this.entry
    let { Meta } = Service
    if (added !== 'none') Meta = withRegisteredWeight(Meta, Service.Weights.Passing)
    if (added === 'all') Meta = withDefaultKey(Meta)
    return this.#row(Service.ID, {
      Node: joined(Node, NODE_INDEXES),
      Service: Object.assign(this.service, { Meta }),
      Checks: Checks.map((check) => this.#indexed(check)),
    })
  }

  get catalog(): ListRow {
    return this.#row(this.entry.Service.ID, this.flat)
  }

  get node(): ListRow {
    const { Node } = this.entry
    const key = Node.Node.toLowerCase()
    return { key, json: JSON.stringify(joined(Node, NODE_INDEXES)), of: this }
  }

  /**
   * Returns the row of a check. All instances on a Consul node produce the same row for a node
   * check.
   */
  checkRow(check: ConsulCheck): ListRow {
    return this.#row(check.CheckID, this.#indexed(check), check.ServiceID === '')
  }

  /** A hash that changes with the registration, but not with its health. */
  get fingerprint(): number {
    const digest = hash('sha1', JSON.stringify([this.entry.Node, this.entry.Service]))
    return Number.parseInt(digest.slice(0, 8), 16)
  }

  get service(): object {
    return Object.assign(joined(this.entry.Service, NO_MESH), this.placement.indexes)
  }

  /** The form of `/v1/catalog/service`. */
  get flat(): object {
    const { Node, Service } = this.entry
    return {
      ID: Node.ID,
      Node: Node.Node,
      Address: Node.Address,
      Datacenter: Node.Datacenter,
      TaggedAddresses: Node.TaggedAddresses,
      NodeMeta: Node.Meta,
      ServiceKind: '',
      ServiceID: Service.ID,
      ServiceName: Service.Service,
      ServiceTags: Service.Tags,
      ServiceAddress: Service.Address,
      ServiceTaggedAddresses: Service.TaggedAddresses,
      ServiceWeights: Service.Weights,
      ServiceMeta: Service.Meta,
      ServicePort: Service.Port,
      ServiceEnableTagOverride: Service.EnableTagOverride,
      ServiceProxy: NO_PROXY,
      ServiceConnect: {},
      ...this.placement.indexes,
    }
  }

  #indexed(check: ConsulCheck): object {
    return joined(check, check.ServiceID === '' ? NODE_INDEXES : this.placement.indexes)
  }

  #row(id: string, value: object, isOfNode: boolean = false): ListRow {
    const { entry, placement } = this
    const key = `${entry.Node.Node}\0${id}`.toLowerCase() + (isOfNode ? '' : placement.key)
    return { key, json: JSON.stringify(value), of: this }
  }
}

/** Returns the lowercase name of the instance's Consul node, without building the whole entry. */
export function nodeNameOf({ id }: ShownInstance, { content }: ShownInstance['record']): string {
  return registrationOf(id, content).node.toLowerCase()
}

/**
 * Merges two objects without a spread. In Node.js 20, an object literal that starts with a spread
 * and has further fields gets a new hidden class each time. Those classes stay in memory until a
 * full garbage collection: 280 MB for 100,000 instances.
 */
function joined(first: object, second: object): object {
  return Object.assign({}, first, second)
}
