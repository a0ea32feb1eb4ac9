/**
 * An instance in the forms of the catalog and of the health API, each encoded once per change. They
 * contain nothing that differs between nodes, since the index is a hash of them.
 *
 * @module
 */

import { hash } from 'node:crypto'
import {
  NODE_ID,
  placesOf,
  wallMsOf,
  type NodeFields,
  type ShownInstance,
} from '../../operations/index.ts'
import { entryOf, entryOfAgent, type ConsulCheck, type ConsulEntry } from './entry.ts'
import { DATACENTER } from './query.ts'

/** An item of a list. */
export interface Row {
  /** Orders the list, which has each key once. */
  readonly key: string
  readonly json: string
  /** Changes the index like `json`, but is not sent. */
  readonly unsent?: string
  /** For `near`, and to choose among rows with one key. */
  readonly of?: Listed
}

/** Most nodes exist only through their instances, and have no time of their own. */
const NODE_INDEXES = { CreateIndex: 1, ModifyIndex: 1 }
/** Nothing is part of a mesh. */
const NO_PROXY = { MeshGateway: {}, Expose: {} }

interface Placement extends Pick<Listed, 'revision' | 'zone' | 'rank'> {
  /** Distinguishes instances with the same node and id. */
  readonly key: string
  readonly indexes: typeof NODE_INDEXES
}

export class Listed {
  readonly revision: number
  readonly zone: string
  readonly entry: ConsulEntry
  /** Among the registrations that describe one node, the lowest decides: the node's own, or the oldest. */
  readonly rank: number
  readonly #key: string
  readonly #indexes: typeof NODE_INDEXES
  #health: Row | undefined
  #catalog: Row | undefined
  #node: Row | undefined
  #checks: readonly (Row & { readonly check: ConsulCheck })[] | undefined
  #fingerprint: number | undefined

  private constructor(entry: ConsulEntry, { revision, zone, rank, key, indexes }: Placement) {
    this.entry = entry
    this.revision = revision
    this.zone = zone
    this.rank = rank
    this.#key = key
    this.#indexes = indexes
  }

  static of(instance: ShownInstance, addresses: readonly string[]): Listed {
    const { revision, zone, id, service, record } = instance
    const [place] = placesOf(record.content, addresses)
    const entry = entryOf(instance, { datacenter: DATACENTER, place })
    const { registeredAtMs, contentVersion } = record.content
    const overriddenAtMs = record.override ? wallMsOf(record.override.over) : 0
    const indexes = {
      CreateIndex: registeredAtMs,
      ModifyIndex: Math.max(registeredAtMs, wallMsOf(contentVersion), overriddenAtMs),
    }
    const rank = entry.Service.ID === NODE_ID ? 0 : registeredAtMs
    const key = `\0${service.name}\0${zone}\0${id}`
    return new Listed(entry, { revision, zone, rank, key, indexes })
  }

  /** A node that has no registration. Any registration on it decides in its place. */
  static ofAgent(node: NodeFields, zone: string): Listed {
    const placement = {
      revision: 0,
      zone,
      rank: Number.MAX_SAFE_INTEGER,
      key: '',
      indexes: NODE_INDEXES,
    }
    return new Listed(entryOfAgent(node, DATACENTER), placement)
  }

  get isNode(): boolean {
    return this.entry.Service.ID === NODE_ID
  }

  get health(): Row {
    if (this.#health) return this.#health
    const { Node, Service, Checks } = this.entry
    return (this.#health = this.#row(Service.ID, {
      Node: { ...Node, ...NODE_INDEXES },
      Service: this.service,
      Checks: Checks.map((check) => this.#indexed(check)),
    }))
  }

  get catalog(): Row {
    return (this.#catalog ??= this.#row(this.entry.Service.ID, this.flat))
  }

  get node(): Row {
    const { Node } = this.entry
    const key = Node.Node.toLowerCase()
    return (this.#node ??= { key, json: JSON.stringify({ ...Node, ...NODE_INDEXES }), of: this })
  }

  /** The instances of one node have the same row for the check of that node. */
  get checks(): readonly (Row & { readonly check: ConsulCheck })[] {
    return (this.#checks ??= this.entry.Checks.map((check) => {
      const row = this.#row(check.CheckID, this.#indexed(check), check.ServiceID === '')
      return { ...row, check }
    }))
  }

  /** Changes with the registration, but not with its health. */
  get fingerprint(): number {
    if (this.#fingerprint !== undefined) return this.#fingerprint
    const digest = hash('sha1', JSON.stringify([this.entry.Node, this.entry.Service]))
    return (this.#fingerprint = Number.parseInt(digest.slice(0, 8), 16))
  }

  get service(): object {
    return { ...this.entry.Service, Proxy: NO_PROXY, Connect: {}, ...this.#indexes }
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
      ...this.#indexes,
    }
  }

  #indexed(check: ConsulCheck): object {
    return { ...check, ...(check.ServiceID === '' ? NODE_INDEXES : this.#indexes) }
  }

  #row(id: string, value: object, isOfNode: boolean = false): Row {
    const key = `${this.entry.Node.Node}\0${id}`.toLowerCase() + (isOfNode ? '' : this.#key)
    return { key, json: JSON.stringify(value), of: this }
  }
}
