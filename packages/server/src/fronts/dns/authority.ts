/**
 * Answers a question from the data of the registry: finds the domain and the name, and chooses
 * between records, NODATA and NXDOMAIN.
 *
 * @module
 */

import type { Clock, Random } from '@rollcall/runtime'
import { oncePerRights, type Operations } from '../../operations/index.ts'
import { isDefaultDatacenter, knowsSites } from '../shared/servers.ts'
import { awaitBuilt, whenBuilt } from './building.ts'
import { HostNames, type AddressType } from './host-names.ts'
import { consulNode, MachineNames, type NodeNameOptions } from './machine-names.ts'
import { joinLabels, parseName, spells, type Name } from './names.ts'
import {
  addressRecords,
  encodeRecord,
  hostOfHex,
  NO_RECORDS,
  parseHost,
  subsetOf,
  TYPES,
  type CacheMemory,
  type EncodedRecord,
  type RecordSet,
  type Tiers,
} from './records.ts'
import { answerReverse, isReverse, type ReverseOptions } from './reverse-names.ts'
import { ServiceRecords } from './service-names.ts'
import type { LaterReply, Query, Reply } from './wire.ts'
import { ZoneNames } from './zone-names.ts'

export interface AuthorityOptions extends NodeNameOptions {
  /** The domains to serve, in lowercase and without a trailing dot. */
  readonly domains: readonly string[]
  /** The most records in one answer. */
  readonly answersMax: number
  /** The name of the root namespace, which is a domain too. */
  readonly rootName: string
  readonly clock: Clock
  readonly random: Random
  readonly workingMemory?: CacheMemory
}

interface Domain {
  readonly name: string
  readonly labels: readonly string[]
  /**
   * Whether this is the domain named after the root namespace, below which lodastack has its
   * namespaces.
   */
  readonly isTree: boolean
  readonly soa: EncodedRecord
  readonly ns: EncodedRecord
}

/** `unsure`: the node lacks data, so it cannot say that the name does not exist. */
type Found = RecordSet | 'missing' | 'unsure'

const ADDRESS_TYPES = new Map<number, AddressType>([
  [TYPES.a, 'a'],
  [TYPES.aaaa, 'aaaa'],
  [TYPES.any, 'a'],
])

export class Authority {
  readonly #options: AuthorityOptions
  /** The domains, longest first. */
  readonly #domains: readonly Domain[]
  readonly #services: ServiceRecords
  readonly #machines: MachineNames
  readonly #hostNames: HostNames
  readonly #reverse: ReverseOptions
  readonly #own: RecordSet
  readonly #zonesOf: (operations: Operations) => ZoneNames

  constructor(options: AuthorityOptions) {
    const { domains, ttl, rootName, clock, ownHost } = options
    this.#options = options
    this.#domains = [...new Set([...domains, rootName])]
      .map((name) => domainOf(name, options))
      .sort((a, b) => b.labels.length - a.labels.length)
    this.#services = new ServiceRecords(options, options.workingMemory)
    this.#machines = new MachineNames(ttl, options.workingMemory)
    this.#reverse = { domain: domains[0] ?? '', ttl, machines: this.#machines }
    this.#hostNames = new HostNames({
      ...options,
      isOwn: (name) => this.#domainOf(name.split('.')) !== undefined,
      findOwn: (name, operations) => this.#findOwn(name.split('.'), operations),
    })
    this.#own = addressRecords([parseHost(ownHost) ?? []].flat(), ttl)
    this.#zonesOf = oncePerRights((operations) => new ZoneNames(operations.instances, clock))
  }

  /** Returns the function that answers a query; undefined if the name is in none of the domains. */
  answererOf(query: Query): ((operations: Operations) => Reply | LaterReply) | undefined {
    const domain = this.#domainOf(query.labels)
    if (domain) return (operations) => whenBuilt(() => this.#answer(query, domain, operations))
    if (isReverse(query.labels))
      return (operations) => answerReverse(query, operations, this.#reverse)
    return undefined
  }

  #domainOf(labels: readonly string[]): Domain | undefined {
    return this.#domains.find((domain) => {
      const start = labels.length - domain.labels.length
      return domain.labels.every((label, at) => labels[start + at] === label)
    })
  }

  #answer({ labels, type }: Query, domain: Domain, operations: Operations): Reply | LaterReply {
    const after = labels.length - domain.labels.length
    if (after === 0 && type === TYPES.soa) return { rcode: 'noerror', answers: [[domain.soa]] }
    if (after === 0 && type === TYPES.ns) return { rcode: 'noerror', answers: [[domain.ns]] }
    const found = this.#find(labels.slice(0, after), domain, operations)
    if (found === 'unsure') return { rcode: 'servfail' }
    const authority = { record: domain.soa, after }
    if (found === 'missing') return { rcode: 'nxdomain', authority }
    const { random } = this.#options
    const replyOf = (tiers: Tiers = []): Reply =>
      tiers.length > 0
        ? { rcode: 'noerror', answers: this.#cut(tiers, labels, operations) }
        : { rcode: 'noerror', authority }
    const { cname, srv, hasHostNames } = found
    if (type === TYPES.srv) {
      if (!srv || !hasHostNames) return replyOf(srv)
      return replyOf(this.#hostNames.withGlue(this.#cut(srv, labels, operations), operations))
    }
    const addressType = ADDRESS_TYPES.get(type)
    if (addressType && found.omitsHostNames) {
      const name = labels.join('.')
      operations.shortfalls.note('mixed', name, { name })
    }
    if (!cname)
      return replyOf(
        type === TYPES.any ? (found.a ?? found.aaaa) : addressType && found[addressType],
      )
    // A name with an underscore is meant for SRV records, which a resolver would not find behind a
    // CNAME.
    if (labels[0]?.startsWith('_')) return replyOf()
    const alias = subsetOf(cname, 1, random)
    if (!addressType) return replyOf(type === TYPES.cname ? alias : [])
    const { read, updates } = this.#hostNames.follow(cname, addressType, operations)
    // Fall back to the CNAME: the client's resolver may know a host name that the node cannot
    // resolve.
    const reply = (): Reply => replyOf(read() ?? alias)
    if (updates.length === 0) return reply()
    return { now: reply(), later: () => Promise.all(updates).then(() => awaitBuilt(reply)) }
  }

  /** Returns at most `answersMax` of the records of a name. */
  #cut(tiers: Tiers, labels: readonly string[], operations: Operations): Tiers {
    const { answersMax, random } = this.#options
    const records = tiers.reduce((sum, { length }) => sum + length, 0)
    if (records <= answersMax) return tiers
    const name = labels.join('.')
    operations.shortfalls.note('cut', name, { name, records })
    return subsetOf(tiers, answersMax, random)
  }

  #findOwn(labels: readonly string[], operations: Operations): RecordSet | undefined {
    const domain = this.#domainOf(labels)
    const found = domain && this.#find(labels.slice(0, -domain.labels.length), domain, operations)
    return typeof found === 'string' ? undefined : found
  }

  #find(labels: readonly string[], domain: Domain, operations: Operations): Found {
    if (domain.isTree) return this.#inCatalog('namespace', labels, operations)
    if (labels.length === 1 && labels[0] === 'ns') return this.#own
    const name = parseName(labels)
    if (!name) return 'missing'
    const { kind, head, zone } = name
    if (kind === 'place') return NO_RECORDS
    if (kind === 'addr') return this.#address(head)
    const { place, gapToPeers } = operations.instances
    const isDatacenter = name.mayBeDatacenter && isDefaultDatacenter(zone, operations)
    if (kind === 'node' || kind === 'namespace') {
      const isOwnZone = zone === undefined || isDatacenter || spells(zone, place.zone)
      if (head.length === 0 && !isOwnZone) return NO_RECORDS
      return isOwnZone ? this.#inCatalog(kind, head, operations) : 'missing'
    }
    const missing = gapToPeers === undefined ? 'missing' : 'unsure'
    const site = siteNamed(name, operations)
    const isPlace = isDatacenter || site !== undefined
    if (kind === 'bare-zone')
      return isPlace || this.#isZone(name, operations) ? NO_RECORDS : missing
    // `dc1` is equivalent to naming no data centre, unless a zone has that name.
    const isZone = site === undefined && (!isDatacenter || this.#isZone(name, operations))
    const wanted = isZone ? name : { ...name, zone: undefined, site }
    return this.#services.find(wanted, { operations, domain: domain.name }) ?? missing
  }

  #isZone({ zone = '' }: Name, operations: Operations): boolean {
    return this.#zonesOf(operations).has(zone)
  }

  #address(head: readonly string[]): Found {
    if (head.length === 0) return NO_RECORDS
    const host = hostOfHex(head.join('.'))
    return host ? addressRecords([host], this.#options.ttl) : 'missing'
  }

  #inCatalog(kind: 'node' | 'namespace', head: readonly string[], operations: Operations): Found {
    const point = operations.catalog.readNow()
    if (!point) return 'unsure'
    const found =
      kind === 'node' ? this.#node(head, operations) : this.#machines.namespace(head, operations)
    return found ?? (point.staleMs === undefined ? 'missing' : 'unsure')
  }

  #node(head: readonly string[], operations: Operations): RecordSet | undefined {
    const machine = this.#machines.machine(head, operations)
    if (machine && machine !== NO_RECORDS) return machine
    return consulNode(joinLabels(head), operations, this.#options) ?? machine
  }
}

function domainOf(name: string, { domains, ttl }: AuthorityOptions): Domain {
  const [first = name] = domains
  const isTree = !domains.includes(name)
  const server = `ns.${isTree ? first : name}`
  // There are no secondary servers, so only `minimum` matters: the ttl of negative answers.
  const times = { serial: 1, refresh: 3_600, retry: 600, expire: 86_400, minimum: ttl }
  const data = { mname: server, rname: `hostmaster.${name}`, ...times }
  return {
    name,
    labels: name.split('.'),
    isTree,
    soa: encodeRecord({ name: '.', type: 'SOA', ttl, data }),
    ns: encodeRecord({ name: '.', type: 'NS', ttl, data: server }),
  }
}

/**
 * Returns the site that a query's data centre names, if any. On a node without links and with the
 * policy `all`, a data centre is not a site but a zone that instances declare.
 */
function siteNamed({ zone, mayBeDatacenter }: Name, { instances }: Operations): string | undefined {
  if (zone === undefined || !mayBeDatacenter) return undefined
  if (!knowsSites({ instances })) return undefined
  return instances.siteNames().find((site) => spells(zone, site))
}
