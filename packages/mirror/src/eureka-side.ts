/**
 * A side that speaks Eureka's protocol. A copy is a registration with a lease.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'
import { notUnderstood, segmentOf, type Endpoint } from './endpoint.ts'
import type { KeyRule } from './metadata-keys.ts'
import {
  metadataOf,
  objectOf,
  stringIn,
  type SideEntry,
  type SideReading,
  type Side,
} from './side.ts'

type Instance = Readonly<Record<string, unknown>>

/** The fields that a client registers, besides its id, status and metadata. */
const FIELDS = (
  'app appGroupName hostName ipAddr sid port securePort countryId dataCenterInfo vipAddress ' +
  'secureVipAddress homePageUrl statusPageUrl healthCheckUrl secureHealthCheckUrl asgName'
).split(' ')

/**
 * Eureka does not escape these characters or an empty key in its XML. One such instance would make
 * the whole list unreadable for strict parsers, such as the Python client's.
 */
const NOT_XML_NAME = /:/gu
const NOT_XML_TEXT = /[^\t\n\r -\uFFFD\u{10000}-\u{10FFFF}]/gu

export interface EurekaOptions {
  readonly ttlMs: number
  readonly renewMs: number
  readonly isRollcall: boolean
}

export class EurekaSide implements Side {
  readonly keyRule: KeyRule
  readonly #endpoint: Endpoint
  readonly #leaseInfo: object
  readonly #isRollcall: boolean

  constructor(endpoint: Endpoint, { ttlMs, renewMs, isRollcall }: EurekaOptions) {
    this.keyRule = isRollcall ? {} : { invalid: NOT_XML_NAME }
    this.#endpoint = endpoint
    this.#isRollcall = isRollcall
    this.#leaseInfo = {
      renewalIntervalInSecs: Math.ceil(renewMs / 1_000),
      durationInSecs: Math.ceil(ttlMs / 1_000),
    }
  }

  async read(): Promise<SideReading> {
    // Read the delta first: an isolated Rollcall node refuses the full list only to a client that
    // has read a delta.
    const ended = await this.#ended()
    const answer = await this.#endpoint.get('/apps')
    const instances = instancesIn(answer.json)
    if (!instances) throw notUnderstood(answer)
    const entries = instances.map(entryOf)
    const doubt = entries.length === 0 ? `${answer.url} lists no instance.` : undefined
    return { entries, writable: entries, ended, hides: () => doubt !== undefined, doubt }
  }

  async put(copy: SideEntry): Promise<void> {
    const { id, service, status, metadata, fields } = copy
    const whole = { ...fields, instanceId: id, status, metadata, leaseInfo: this.#leaseInfo }
    const instance = this.#isRollcall ? whole : withXmlTexts(whole)
    const endpoint = this.#endpoint
    endpoint.check(await endpoint.send('POST', `/apps/${segmentOf(service)}`, { instance }))
    // Rollcall takes the status from the registration. An override there is an operator's drain.
    if (this.#isRollcall) return
    // In Eureka, only an override changes between UP and OUT_OF_SERVICE. A copy that was registered
    // as OUT_OF_SERVICE has no override to remove, so UP must be set as one first.
    const path = `${pathOf(copy)}/status?value=${segmentOf(status)}`
    const isOut = status === 'OUT_OF_SERVICE'
    if (isOut || status === 'UP') await this.#call('PUT', path)
    if (!isOut) await this.#call('DELETE', path)
  }

  renew(copy: SideEntry): Promise<boolean> {
    return this.#call('PUT', pathOf(copy))
  }

  remove(copy: SideEntry): Promise<boolean> {
    return this.#call('DELETE', pathOf(copy))
  }

  /**
   * Returns the instances that the delta lists as deleted. The delta covers three minutes, is empty
   * after a restart, and may be disabled on a server.
   */
  async #ended(): Promise<SideEntry[]> {
    const { status, text } = await this.#endpoint.send('GET', '/apps/delta')
    const changes = status === 200 ? (instancesIn(tryJson(text)) ?? []) : []
    const latest = new Map(changes.map((one) => [pathOf(entryOf(one)), one]))
    return [...latest.values()].filter((one) => one['actionType'] === 'DELETED').map(entryOf)
  }

  async #call(method: 'PUT' | 'DELETE', path: string): Promise<boolean> {
    const answer = await this.#endpoint.send(method, path)
    if (answer.status === 404) return false
    this.#endpoint.check(answer)
    return true
  }
}

function withXmlTexts(value: unknown): unknown {
  if (typeof value === 'string') return value.replace(NOT_XML_TEXT, ' ')
  if (objectOf(value) !== value) return value
  const pairs = Object.entries(objectOf(value))
  return Object.fromEntries(pairs.map(([key, part]) => [key, withXmlTexts(part)]))
}

/** Returns the instances in a response. Old servers write a one-item list as the bare item. */
function instancesIn(document: unknown): Instance[] | undefined {
  const { applications } = objectOf(document)
  if (applications === undefined) return undefined
  const itemsOf = (parent: unknown, key: string) => [objectOf(parent)[key] ?? []].flat()
  return itemsOf(applications, 'application')
    .flatMap((application) => itemsOf(application, 'instance'))
    .map(objectOf)
}

function entryOf(instance: Instance): SideEntry {
  const cloudId = objectOf(objectOf(instance['dataCenterInfo'])['metadata'])['instance-id']
  const present = FIELDS.filter((field) => (instance[field] ?? '') !== '')
  return {
    service: stringIn(instance['app']),
    id: stringIn(instance['instanceId']) || stringIn(cloudId) || stringIn(instance['hostName']),
    place: '',
    status: stringIn(instance['status']),
    metadata: metadataOf(instance['metadata']),
    fields: Object.fromEntries(present.map((field) => [field, instance[field]])),
  }
}

function pathOf({ service, id }: SideEntry): string {
  return `/apps/${segmentOf(service)}/${segmentOf(id)}`
}
