/**
 * Finds the registrations by their local id, the id of a check, their node or their host. It is
 * derived from the instances, so it is the same on every node and after a restart.
 *
 * @module
 */

import { Listeners } from '@rollcall/runtime'
import type { InstanceKey, InstancePlane, ShownInstance } from '../instances/index.ts'
import {
  hasRegistration,
  hostIn,
  isNode,
  PROXY,
  registrationIn,
  type Registration,
} from './registration.ts'

const NONE: ReadonlySet<never> = new Set()

/**
 * Maps a string to a set of objects. Most sets have one member, which is stored directly to save
 * the 200 bytes of a `Set`.
 */
class MultiMap<Value extends object> {
  readonly #values = new Map<string, Value | Set<Value>>()

  /** Returns the values in the order in which they were added. */
  get(text: string): ReadonlySet<Value> {
    const found = this.#values.get(text)
    if (!found) return NONE
    return found instanceof Set ? found : new Set<Value>().add(found)
  }

  *values(): Iterable<Value> {
    for (const found of this.#values.values()) {
      if (found instanceof Set) yield* found
      else yield found
    }
  }

  add(text: string, value: Value): void {
    const found = this.#values.get(text)
    if (found instanceof Set) found.add(value)
    else this.#values.set(text, found ? new Set([found, value]) : value)
  }

  delete(text: string, value: Value): void {
    const found = this.#values.get(text)
    const isLast = found instanceof Set ? found.delete(value) && found.size === 0 : found === value
    if (isLast) this.#values.delete(text)
  }
}

export interface IndexedRegistration {
  readonly key: InstanceKey
  /** The live entry of the instance plane. Its record changes, so read it before any `await`. */
  readonly instance: ShownInstance
  readonly registration: Registration
  readonly foreign: string
}

/**
 * The kinds of look-up. Node names are case-insensitive. `node` finds the node itself and its
 * services, and `bare` finds only the node. A registration made through a proxy is also found under
 * the node `PROXY`. `ignored` finds, by service, those that store an ignored deregistration.
 */
export type By = 'id' | 'check' | 'node' | 'host' | 'bare' | 'ignored'

type Instances = Pick<InstancePlane, 'place' | 'serviceKeys' | 'subscribeAll' | 'snapshot'>
type Changed = Parameters<Parameters<Instances['subscribeAll']>[0]>[1]

/**
 * The index of the Consul registrations in the default env. It applies each change in the same turn
 * of the event loop. So it grows in the same time slices in which a node loads its instances, and
 * no request has to build it.
 */
export class RegistrationIndex {
  /** Notified of each registration that is removed, or replaced by a changed one. */
  readonly removals = new Listeners<[IndexedRegistration]>()
  readonly #sets: Record<By, MultiMap<IndexedRegistration>> = {
    id: new MultiMap(),
    check: new MultiMap(),
    host: new MultiMap(),
    node: new MultiMap(),
    bare: new MultiMap(),
    ignored: new MultiMap(),
  }
  /** The registrations by stored id. That id includes the host, so few services share an id. */
  readonly #stored = new MultiMap<IndexedRegistration>()
  #changed: Changed[] = []

  constructor(instances: Instances) {
    const { env } = instances.place
    for (const key of instances.serviceKeys()) {
      if (key.env !== env) continue
      for (const instance of instances.snapshot(key).own) this.#add(instance)
    }
    instances.subscribeAll((key, entry) => {
      if (key.env === env && !entry.homeZone) this.#note(entry)
    })
  }

  /** Returns a live set that changes with the index, so read it before any `await`. */
  find(by: By, text: string): ReadonlySet<IndexedRegistration> {
    this.#catchUp()
    return this.#sets[by].get(by === 'node' || by === 'bare' ? text.toLowerCase() : text)
  }

  /**
   * Returns the registration of the Consul node itself. If Rollcall nodes in two zones have each
   * accepted one, the zone that sorts first wins.
   */
  nodeNamed(name: string): IndexedRegistration | undefined {
    let first: IndexedRegistration | undefined
    for (const one of this.find('bare', name))
      if (!first || one.key.zone < first.key.zone) first = one
    return first
  }

  /** The registrations of all nodes. Consume them before you await. */
  nodes(): Iterable<IndexedRegistration> {
    this.#catchUp()
    return this.#sets.bare.values()
  }

  /** The registrations of all services. Consume them before you await. */
  services(): Iterable<IndexedRegistration> {
    this.#catchUp()
    return this.#sets.id.values()
  }

  at({ service, zone, id }: InstanceKey): IndexedRegistration | undefined {
    this.#catchUp()
    return this.#at(service, zone, id)
  }

  #at(service: string, zone: string, id: string): IndexedRegistration | undefined {
    for (const one of this.#stored.get(id)) {
      if (one.key.service === service && one.key.zone === zone) return one
    }
    return undefined
  }

  /** The plane is in the middle of a change, so the entry is indexed afterwards. */
  #note(entry: Changed): void {
    const { content } = entry.record
    const mayMatter = this.#stored.get(entry.id).size > 0 || (content && hasRegistration(content))
    if (!mayMatter || this.#changed.push(entry) > 1) return
    queueMicrotask(() => {
      this.#catchUp()
    })
  }

  #catchUp(): void {
    if (this.#changed.length === 0) return
    const changed = this.#changed
    this.#changed = []
    for (const entry of changed) {
      const before = this.#at(entry.service.name, entry.zone, entry.id)
      if (!entry.isShown()) {
        if (before?.instance === entry) this.#remove(before)
      } else if (before?.instance !== entry || before.foreign !== entry.record.content.foreign) {
        if (before) this.#remove(before)
        this.#add(entry)
      }
    }
  }

  #add(instance: ShownInstance): void {
    const { service, zone, id, record } = instance
    const { foreign } = record.content
    const registration = registrationIn(foreign)
    if (!registration) return
    const key = { env: service.env, service: service.name, zone, id }
    const indexed = { key, instance, registration, foreign }
    this.#stored.add(id, indexed)
    for (const [by, text] of textsOf(indexed)) this.#sets[by].add(text, indexed)
  }

  #remove(indexed: IndexedRegistration): void {
    this.#stored.delete(indexed.key.id, indexed)
    for (const [by, text] of textsOf(indexed)) this.#sets[by].delete(text, indexed)
    this.removals.notify(indexed)
  }
}

/** Returns the intersection, in a time that depends only on the smaller set. */
export function inBoth(
  left: ReadonlySet<IndexedRegistration>,
  right: ReadonlySet<IndexedRegistration>,
): IndexedRegistration[] {
  if (left.size > right.size) return inBoth(right, left)
  const found: IndexedRegistration[] = []
  for (const indexed of left) if (right.has(indexed)) found.push(indexed)
  return found
}

function* textsOf({ key, registration }: IndexedRegistration): Iterable<readonly [By, string]> {
  const node = registration.node.toLowerCase()
  if (isNode(registration)) yield ['bare', node]
  else {
    yield ['id', registration.id]
    yield ['host', hostIn(registration)]
  }
  yield ['node', node]
  if (registration.ignored) yield ['ignored', key.service]
  if (registration.via === 'proxy') yield ['node', PROXY]
  for (const { id } of registration.checks ?? []) yield ['check', id]
}
