/**
 * Finds the registrations by their local id, the id of a check, their node or their host. It is
 * derived from the instances, so it is the same on every node and after a restart.
 *
 * @module
 */

import { CONSUL_NODE_SERVICE } from '@rollcall/protocol'
import type {
  InstanceKey,
  InstancePlane,
  ServiceKey,
  ShownInstance,
} from '../../instances/index.ts'
import { hostIn, isNode, PROXY, registrationIn, type Registration } from './registration.ts'

export interface Indexed {
  readonly key: InstanceKey
  /** Its record is the current one. Read it before you await. */
  readonly instance: ShownInstance
  readonly registration: Registration
  readonly foreign: string
}

/**
 * The name of a node counts in any case. `node` finds the node itself and its services, and `bare` only
 * the node. A registration through a proxy is also found under the node `PROXY`.
 */
export type By = 'id' | 'check' | 'node' | 'host' | 'bare'

interface Followed {
  token: string
  /** By zone and stored id. */
  readonly indexed: Map<string, Indexed>
}

type Instances = Pick<
  InstancePlane,
  'place' | 'serviceKeys' | 'subscribeAll' | 'snapshot' | 'resume' | 'revisionOf'
>

const NONE: ReadonlySet<Indexed> = new Set()

/** Covers the default env. Has no index and no subscription before its first use. */
export class RegistrationIndex {
  readonly #instances: Instances
  readonly #sets: Record<By, Map<string, Set<Indexed>>> = {
    id: new Map(),
    check: new Map(),
    host: new Map(),
    node: new Map(),
    bare: new Map(),
  }
  readonly #services = new Map<string, Followed>()
  readonly #changed = new Set<string>()
  #hasBegun = false

  constructor(instances: Instances) {
    this.#instances = instances
  }

  /** Consume the results before you await. */
  find(by: By, text: string): ReadonlySet<Indexed> {
    this.#catchUp()
    return this.#sets[by].get(by === 'node' || by === 'bare' ? text.toLowerCase() : text) ?? NONE
  }

  /** The registration of the node itself. Nodes of two zones may each have accepted one. */
  nodeNamed(name: string): Indexed | undefined {
    if (!this.#hasNodes) return undefined
    let first: Indexed | undefined
    for (const one of this.find('bare', name))
      if (!first || one.key.zone < first.key.zone) first = one
    return first
  }

  /** The registrations of all nodes. Consume them before you await. */
  *nodes(): Iterable<Indexed> {
    if (!this.#hasNodes) return
    this.#catchUp()
    for (const set of this.#sets.bare.values()) yield* set
  }

  at({ service, zone, id }: InstanceKey): Indexed | undefined {
    this.#catchUp()
    return this.#services.get(service)?.indexed.get(`${zone} ${id}`)
  }

  /** Looks for nodes run in the background, and must not build an index that no request needs. */
  get #hasNodes(): boolean {
    const { env } = this.#instances.place
    return this.#instances.revisionOf({ env, service: CONSUL_NODE_SERVICE }) !== undefined
  }

  #begin(): void {
    const { env } = this.#instances.place
    this.#hasBegun = true
    this.#instances.subscribeAll((key) => {
      if (key.env === env) this.#changed.add(key.service)
    })
    for (const key of this.#instances.serviceKeys())
      if (key.env === env) this.#changed.add(key.service)
  }

  #catchUp(): void {
    if (!this.#hasBegun) this.#begin()
    for (const service of this.#changed) {
      this.#changed.delete(service)
      const key = { env: this.#instances.place.env, service }
      const { token, own } = this.#instances.snapshot(key)
      const before = this.#services.get(service)
      const resumed = before && this.#instances.resume(key, before.token)
      const followed = before ?? { token, indexed: new Map<string, Indexed>() }
      followed.token = token
      if (resumed?.kind === 'changes') {
        for (const entry of resumed.changes.changed.keys()) {
          if (!entry.homeZone) this.#put(followed, entry, entry.isShown() ? entry : undefined)
        }
      } else {
        for (const { key: gone } of followed.indexed.values()) this.#put(followed, gone, undefined)
        for (const instance of own) this.#put(followed, instance, instance)
      }
      if (followed.indexed.size === 0 && this.#isEmpty(key)) this.#services.delete(service)
      else this.#services.set(service, followed)
    }
  }

  #isEmpty(key: ServiceKey): boolean {
    return this.#instances.snapshot(key).own[Symbol.iterator]().next().done === true
  }

  #put(
    { indexed }: Followed,
    { zone, id }: Pick<InstanceKey, 'zone' | 'id'>,
    instance: ShownInstance | undefined,
  ): void {
    const place = `${zone} ${id}`
    const before = indexed.get(place)
    const foreign = instance?.record.content.foreign ?? ''
    if (before?.instance === instance && before?.foreign === foreign) return
    if (before) this.#unlink(before)
    const registration = registrationIn(foreign)
    if (!instance || !registration) {
      indexed.delete(place)
      return
    }
    const key = { env: instance.service.env, service: instance.service.name, zone, id }
    const after = { key, instance, registration, foreign }
    indexed.set(place, after)
    for (const [by, text] of textsOf(registration)) {
      this.#sets[by].set(text, (this.#sets[by].get(text) ?? new Set<Indexed>()).add(after))
    }
  }

  #unlink(indexed: Indexed): void {
    for (const [by, text] of textsOf(indexed.registration)) {
      const set = this.#sets[by].get(text)
      set?.delete(indexed)
      if (set?.size === 0) this.#sets[by].delete(text)
    }
  }
}

/** Costs as much as the smaller set is large. */
export function inBoth(left: ReadonlySet<Indexed>, right: ReadonlySet<Indexed>): Indexed[] {
  if (left.size > right.size) return inBoth(right, left)
  const found: Indexed[] = []
  for (const indexed of left) if (right.has(indexed)) found.push(indexed)
  return found
}

function* textsOf(registration: Registration): Iterable<readonly [By, string]> {
  const node = registration.node.toLowerCase()
  if (isNode(registration)) yield ['bare', node]
  else {
    yield ['id', registration.id]
    yield ['host', hostIn(registration)]
  }
  yield ['node', node]
  if (registration.via === 'proxy') yield ['node', PROXY]
  for (const { id } of registration.checks ?? []) yield ['check', id]
}
