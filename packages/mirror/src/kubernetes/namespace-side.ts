/**
 * A Kubernetes namespace as the target of copies. A copy is an endpoint in an EndpointSlice of a
 * Service without a selector. Each write is conditional, so it cannot change somebody else's
 * object, and two mirrors need no election.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { invalidArgument, RegistryError } from '@rollcall/protocol'
import { fieldOf, getOrAdd, itemsOf, tryJson } from '@rollcall/runtime'
import type { KeyRule } from '../metadata-keys.ts'
import type { KnownCopy, Side, SideEntry, SideReading, SideStep } from '../side.ts'
import { copiesIn, servicePortsOf, slicesOf } from './exports.ts'
import { FollowedList, type ListOptions } from './followed-list.ts'
import {
  OWNER_LABEL,
  pathOf,
  SERVICE_LABEL,
  type KubeObject,
  type Service,
  type Slice,
} from './objects.ts'

const ATTEMPTS_MAX = 5
/** The id of the entry that stands for a Service. */
const WHOLE = '(Service)'
/** Thrown when a conditional write fails, because another mirror changed the object first. */
const CONFLICT = new RegistryError('unavailable', 'Another program keeps changing the objects.')

export interface NamespaceOptions extends ListOptions {
  readonly name: string
  readonly namespace: string
}

export class NamespaceSide implements Side {
  readonly keyRule: KeyRule = {}
  readonly #options: NamespaceOptions
  readonly #services: FollowedList<Service>
  readonly #slices: FollowedList<Slice>
  readonly #copies = new WeakMap<Slice, SideEntry[]>()
  /** One write carries out all steps of a service in a round. */
  readonly #writes = new WeakMap<object, Promise<void>>()

  constructor(options: NamespaceOptions) {
    this.#options = options
    this.#services = FollowedList.start(pathOf('services', options.namespace), options)
    this.#slices = FollowedList.start(pathOf('endpointslices', options.namespace), options)
  }

  async read(): Promise<SideReading> {
    await Promise.all([this.#services.tried, this.#slices.tried])
    const failure = this.#services.failure ?? this.#slices.failure
    if (failure) throw new RegistryError('unavailable', failure.reason)
    const names = new Set(this.#own(this.#services).map(({ metadata }) => metadata.name))
    const writable = this.#own(this.#slices)
      .flatMap((slice) => getOrAdd(this.#copies, slice, () => copiesIn(slice)))
      .filter(({ service }) => names.has(service))
    const whole = { id: WHOLE, place: '', status: '', metadata: {}, fields: {} }
    const containers = [...names].map((service) => ({ service, ...whole }))
    return { entries: [], writable, containers, ended: [], hides: () => false }
  }

  /** Whether a Service of somebody else has this name. */
  async isTaken(name: string): Promise<boolean> {
    await this.#services.tried
    const service = this.#services.items?.get(`${this.#options.namespace}/${name}`)
    return service !== undefined && !this.#isOwn(service)
  }

  put(copy: SideEntry, { ofService }: KnownCopy): Promise<void> {
    return getOrAdd(this.#writes, ofService, () => this.#write(copy.service, ofService))
  }

  /**
   * Writes nothing, since copies do not expire in Kubernetes. Only reports whether the copy may
   * still exist.
   */
  renew(_copy: SideEntry, { listed }: KnownCopy): Promise<boolean> {
    return Promise.resolve(
      listed !== undefined || (this.#services.failure ?? this.#slices.failure) !== undefined,
    )
  }

  async remove(copy: SideEntry, known: KnownCopy): Promise<boolean> {
    await this.put(copy, known)
    return known.listed !== undefined || copy.id === WHOLE
  }

  async #write(name: string, steps: readonly SideStep[]): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.#tryWrite(name, steps)
      } catch (error) {
        if (error !== CONFLICT || attempt === ATTEMPTS_MAX) throw error
      }
    }
  }

  /** Reads the objects again, since the watch may not have the last write yet. */
  async #tryWrite(name: string, steps: readonly SideStep[]): Promise<void> {
    const { endpoint, namespace, name: owner } = this.#options
    const services = pathOf('services', namespace)
    const slices = pathOf('endpointslices', namespace)
    const find = async (path: string) => itemsOf(fieldOf((await endpoint.get(path)).json, 'items'))
    const [found] = (await find(`${services}?fieldSelector=metadata.name%3D${name}`)) as Service[]
    const selector = encodeURIComponent(`${SERVICE_LABEL}=${name},${OWNER_LABEL}=${owner}`)
    const before = (await find(`${slices}?labelSelector=${selector}`)) as Slice[]
    const byId = new Map(before.flatMap(copiesIn).map((copy) => [copy.id, copy]))
    for (const { action, copy } of steps) {
      if (action === 'remove') byId.delete(copy.id)
      else if (action !== 'renew') byId.set(copy.id, copy)
    }
    const isEnd = steps.some(({ copy }) => copy.id === WHOLE)
    const copies = isEnd ? [] : [...byId.values()]
    const own = found && this.#isOwn(found) ? found : undefined
    if (found && !own && copies.length > 0)
      throw invalidArgument('The Service does not belong to this mirror.')
    const service = copies.length === 0 ? own : await this.#writeService(name, own, copies)
    const left = new Map(before.map((slice) => [slice.metadata.name, slice]))
    // New slices come first, so that an endpoint that moves is never missing.
    for (const slice of service ? slicesOf(copies, service) : []) {
      const old = left.get(slice.metadata.name)
      left.delete(slice.metadata.name)
      const next = { ...old, ...slice, metadata: { ...old?.metadata, ...slice.metadata } }
      if (!isDeepStrictEqual(old, next)) await this.#send(old ? 'PUT' : 'POST', slices, next)
    }
    for (const slice of left.values()) await this.#send('DELETE', slices, slice)
    if (isEnd && own) await this.#send('DELETE', services, own)
  }

  async #writeService(
    name: string,
    own: Service | undefined,
    copies: readonly SideEntry[],
  ): Promise<Service> {
    const path = pathOf('services', this.#options.namespace)
    const ports = servicePortsOf(copies, own?.spec.ports ?? [])
    if (own && ports.length === own.spec.ports?.length) return own
    const metadata = { name, labels: { [OWNER_LABEL]: this.#options.name } }
    const spec = { ipFamilyPolicy: 'PreferDualStack', ...own?.spec, ports }
    const service: Service = { metadata, ...own, spec }
    return (await this.#send(own ? 'PUT' : 'POST', path, service)) as Service
  }

  async #send(
    method: 'POST' | 'PUT' | 'DELETE',
    path: string,
    object: KubeObject,
  ): Promise<unknown> {
    const { endpoint } = this.#options
    const { name, uid, resourceVersion } = object.metadata
    const body = method === 'DELETE' ? { preconditions: { uid, resourceVersion } } : object
    const answer = await endpoint.send(method, method === 'POST' ? path : `${path}/${name}`, body)
    if (answer.status === 409 || (answer.status === 404 && method !== 'POST')) throw CONFLICT
    // These statuses mean that the whole side is unavailable, not that this copy is invalid. A
    // server that is starting answers 403.
    if (answer.status === 403 || answer.status === 404 || answer.status >= 500)
      throw endpoint.unavailable(answer)
    endpoint.check(answer)
    return tryJson(answer.text)
  }

  #own<Item extends KubeObject>({ items }: FollowedList<Item>): Item[] {
    return [...(items?.values() ?? [])].filter((item) => this.#isOwn(item))
  }

  #isOwn({ metadata }: KubeObject): boolean {
    return metadata.labels?.[OWNER_LABEL] === this.#options.name
  }
}
