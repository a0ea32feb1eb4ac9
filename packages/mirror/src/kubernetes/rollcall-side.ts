/**
 * Rollcall as the target of the copies of pods, with its native API.
 *
 * @module
 */

import {
  API_BASE,
  isDiscovered,
  KUBERNETES_KEYS,
  LIMITS,
  unlessCode,
  type Instance,
} from '@rollcall/protocol'
import { chunksOf, fieldOf, getOrAdd, itemsOf, Serial, tryJson } from '@rollcall/runtime'
import { segmentOf } from '../endpoint.ts'
import type { KeyRule } from '../metadata-keys.ts'
import {
  FINGERPRINT_KEY,
  stringIn,
  type KnownCopy,
  type Side,
  type SideEntry,
  type SideReading,
} from '../side.ts'
import { ServiceReader, type ReaderOptions } from './service-reader.ts'

export interface RollcallOptions extends ReaderOptions {
  readonly name: string
  readonly ttlMs: number
  /** The namespaces of Kubernetes that the mirror copies. Absent: all. */
  readonly namespaces: readonly string[] | undefined
}

interface Digest {
  /** The copies that belong to this mirror. */
  readonly copies: readonly SideEntry[]
  /**
   * The `placesOf` of the self-registered instances, which make a copy at the same address
   * unnecessary.
   */
  readonly places: readonly string[]
}

export interface KnownInRollcall {
  /** The Services of Kubernetes that have had copies since the start. */
  readonly origins: ReadonlySet<string>
  /** Whether the pod has registered itself. */
  readonly has: (original: SideEntry) => boolean
}

export class RollcallSide implements Side {
  readonly keyRule: KeyRule = {}
  readonly #options: RollcallOptions
  readonly #reader: ServiceReader<Digest>
  readonly #readings = new Serial()
  /** The ids that a renewal of one service in one round has not found. */
  readonly #renewals = new WeakMap<object, Promise<ReadonlySet<unknown>>>()
  readonly #origins = new Set<string>()
  /** The services that had copies at the start. */
  #inherited: ReadonlySet<string> | undefined
  /** The env of the nodes; undefined while no service is known in it. */
  #defaultEnv: string | undefined
  #names: ReadonlySet<string> = new Set()
  #digests: readonly Digest[] = []
  #copyByOrigin: ReadonlyMap<string, SideEntry> = new Map()

  constructor(options: RollcallOptions) {
    this.#options = options
    this.#reader = new ServiceReader(options, (service, all) => digestOf(service, all, options))
  }

  async read(): Promise<SideReading> {
    await this.#readings.run(() => this.#refresh())
    const writable = this.#digests.flatMap(({ copies }) => copies)
    this.#copyByOrigin = new Map(writable.map((copy) => [originOf(copy), copy]))
    for (const origin of this.#copyByOrigin.keys()) this.#origins.add(origin)
    return { entries: [], writable, ended: [], hides: () => false }
  }

  /**
   * Returns what Rollcall has for these services, and includes them in later readings. If Rollcall
   * is unavailable, the result is based on the last reading.
   */
  async knownOf(names: ReadonlySet<string>): Promise<KnownInRollcall> {
    const hasMore = [...names].some((name) => !this.#names.has(name))
    this.#names = names
    if (hasMore) await unlessCode('unavailable', () => this.read())
    const places = new Set(this.#digests.flatMap((digest) => digest.places))
    const has = ({ service, fields }: SideEntry): boolean => {
      if (places.size === 0) return false
      const env = stringIn(fields['env'] ?? this.#defaultEnv)
      return placesOf({ env, service }, itemsOf(fields['addresses'])).some((at) => places.has(at))
    }
    return { origins: this.#origins, has }
  }

  /** Returns any copy of a Service from the last reading. `origin` is its `fullNameOf`. */
  copyOf(origin: string): SideEntry | undefined {
    return this.#copyByOrigin.get(origin)
  }

  async put(copy: SideEntry): Promise<void> {
    const { endpoint, ttlMs } = this.#options
    this.#origins.add(originOf(copy))
    const { env: _env, zone: _zone, ...fields } = copy.fields
    const body = { ...fields, status: copy.status, metadata: copy.metadata, ttlMs }
    endpoint.check(await endpoint.send('PUT', pathOf(copy), body))
  }

  async renew(copy: SideEntry, { ofService }: KnownCopy): Promise<boolean> {
    const due = () => ofService.flatMap((step) => (step.action === 'renew' ? step.copy : []))
    return !(await getOrAdd(this.#renewals, ofService, () => this.#renewAll(due()))).has(copy.id)
  }

  async remove(copy: SideEntry): Promise<boolean> {
    const { endpoint } = this.#options
    const answer = await endpoint.send('DELETE', pathOf(copy))
    if (answer.status !== 404) endpoint.check(answer)
    return answer.status !== 404
  }

  async #refresh(): Promise<void> {
    const filter = `&env=*&metadata.${KUBERNETES_KEYS.cluster}=${this.#options.name}`
    const inherited = (this.#inherited ??= new Set(
      (await this.#reader.list(filter)).map(({ service }) => service),
    ))
    const needs = (service: string): boolean => this.#names.has(service) || inherited.has(service)
    const digests = await this.#reader.read('&env=*', needs)
    if (digests.some(({ places }) => places.length > 0))
      this.#defaultEnv ??= (await this.#reader.list(''))[0]?.env
    this.#digests = digests
  }

  async #renewAll(copies: readonly SideEntry[]): Promise<ReadonlySet<unknown>> {
    const { endpoint } = this.#options
    const missing: unknown[] = []
    for (const some of chunksOf(copies, LIMITS.registrationsMax)) {
      const instances = some.map(({ service, id, fields: { env, zone } }) => ({
        service,
        id,
        env,
        zone,
      }))
      const answer = await endpoint.send('POST', `${API_BASE}/heartbeats`, { instances })
      endpoint.check(answer)
      missing.push(...itemsOf(fieldOf(tryJson(answer.text), 'missing')))
    }
    return new Set(missing.map((one) => fieldOf(one, 'id')))
  }
}

function originOf({ metadata }: SideEntry): string {
  return metadata[KUBERNETES_KEYS.service] ?? ''
}

function digestOf(
  service: string,
  instances: readonly Instance[],
  { name, namespaces }: RollcallOptions,
): Digest {
  // Another site may have a mirror of the same cluster.
  const local = instances.filter(({ homeZone }) => homeZone === undefined)
  // A mirror of the same cluster may copy other namespaces.
  const isInScope = (origin = ''): boolean =>
    namespaces?.some((namespace) => origin.startsWith(`${namespace}/`)) ?? true
  const copies = local
    .filter(({ metadata }) => metadata[KUBERNETES_KEYS.cluster] === name)
    .filter(({ metadata }) => isInScope(metadata[KUBERNETES_KEYS.service]))
    .map(({ id, env, zone, status, addresses, metadata, clientValues }) => ({
      service,
      id,
      place: '',
      // Compare the status that the mirror registered, so that it does not try to correct an
      // operator's override.
      status: clientValues?.status ?? status,
      metadata,
      fields: { env, zone, addresses },
    }))
  const places = local.filter(replacesCopy).flatMap((one) => placesOf(one, one.addresses))
  return { copies, places }
}

/**
 * Whether a self-registered instance makes a copy of its pod unnecessary. A registration that is
 * down may be left over from an earlier pod at the same address, so a ready pod still gets a copy.
 * A drained registration does replace the copy, since the pod must stay out of traffic. An
 * agent's instance counts only while it is drained, since the agent ignores the pod's readiness.
 */
function replacesCopy({ tags, metadata, status, statusOverride }: Instance): boolean {
  if (metadata[FINGERPRINT_KEY] !== undefined) return false
  return statusOverride !== undefined || (status !== 'down' && !isDiscovered({ tags, metadata }))
}

/** Returns the env and the service with the host and port of each address. */
function placesOf(
  { env, service }: Pick<Instance, 'env' | 'service'>,
  addresses: readonly unknown[],
): string[] {
  return addresses.map((address) => `${env} ${service} ${stringIn(address).split('/')[2]}`)
}

function pathOf({ service, id, fields: { env, zone } }: SideEntry): string {
  const pairs = Object.entries({ env, zone }).filter(([, name]) => name !== undefined)
  const query = pairs.map(([key, name]) => `${key}=${segmentOf(stringIn(name))}`).join('&')
  return `${API_BASE}/services/${segmentOf(service)}/instances/${segmentOf(id)}?${query}`
}
