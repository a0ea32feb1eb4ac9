/**
 * Answers a question from the data of the registry: finds the domain and the name, and chooses
 * between records, NODATA and NXDOMAIN.
 *
 * @module
 */

import type { Clock, Random } from '@rollcall/runtime'
import { oncePerRights, type Operations } from '../../operations/index.ts'
import { MachineNames } from './machine-names.ts'
import { fold, parseName, type Name } from './names.ts'
import {
  addressRecords,
  encodeRecord,
  hostOfHex,
  NO_RECORDS,
  parseHost,
  TYPES,
  type EncodedRecord,
  type RecordSet,
  type Tiers,
} from './records.ts'
import { rescanned } from './rescanned.ts'
import { ServiceNames } from './service-names.ts'
import { unlessRefused } from '../../security/index.ts'
import type { Query, Reply } from './wire.ts'

export interface AuthorityOptions {
  /** In lower case, without a dot at the end. */
  readonly domains: readonly string[]
  /** In seconds. */
  readonly ttl: number
  /** The address of `ns.DOMAIN`. */
  readonly ownHost: string
  /** The name of the root namespace, which is a domain too. */
  readonly rootName: string
  readonly clock: Clock
  readonly random: Random
}

interface Domain {
  readonly name: string
  readonly labels: readonly string[]
  /** True for the name of the root namespace, below which lodastack has the namespaces. */
  readonly isTree: boolean
  readonly soa: EncodedRecord
  readonly ns: EncodedRecord
}

/** `unsure`: the node lacks data, so it cannot say that the name does not exist. */
type Found = RecordSet | 'missing' | 'unsure'

export class Authority {
  readonly #options: AuthorityOptions
  /** The longest first. */
  readonly #domains: readonly Domain[]
  readonly #services: ServiceNames
  readonly #machines: MachineNames
  readonly #own: RecordSet
  readonly #zonesOf: (operations: Operations) => () => ReadonlySet<string>

  constructor(options: AuthorityOptions) {
    const { domains, ttl, rootName, clock, ownHost } = options
    this.#options = options
    this.#domains = [...new Set([...domains, rootName])]
      .map((name) => domainOf(name, options))
      .sort((a, b) => b.labels.length - a.labels.length)
    this.#services = new ServiceNames(options)
    this.#machines = new MachineNames(ttl)
    this.#own = addressRecords([parseHost(ownHost) ?? []].flat(), ttl)
    this.#zonesOf = oncePerRights((operations) => rescanned(clock, () => zonesOf(operations)))
  }

  /** Returns undefined for a name in none of the domains. */
  domainOf({ labels }: Query): Domain | undefined {
    return this.#domains.find((domain) => {
      const start = labels.length - domain.labels.length
      return domain.labels.every((label, at) => labels[start + at] === label)
    })
  }

  answer(query: Query, domain: Domain, operations: Operations): Reply {
    const { labels, type } = query
    const after = labels.length - domain.labels.length
    if (after === 0 && type === TYPES.soa) return { rcode: 'noerror', answers: [[domain.soa]] }
    if (after === 0 && type === TYPES.ns) return { rcode: 'noerror', answers: [[domain.ns]] }
    const found = this.#find(labels.slice(0, after), domain, operations)
    if (found === 'unsure') return { rcode: 'servfail' }
    const authority = { record: domain.soa, after }
    if (found === 'missing') return { rcode: 'nxdomain', authority }
    const answers = this.#ofType(found, query)
    return answers ? { rcode: 'noerror', answers } : { rcode: 'noerror', authority }
  }

  #ofType({ a, aaaa, cname, srv }: RecordSet, { type, labels }: Query): Tiers | undefined {
    if (type === TYPES.srv) return srv
    if (cname) {
      // A cache would follow the alias for SRV queries too.
      if (labels[0]?.startsWith('_')) return undefined
      const isAddress = [TYPES.a, TYPES.aaaa, TYPES.cname, TYPES.any].some((one) => one === type)
      const [nearest = []] = cname
      const at = Math.floor(this.#options.random() * nearest.length)
      return isAddress ? [nearest.slice(at, at + 1)] : undefined
    }
    if (type === TYPES.any) return a ?? aaaa
    if (type === TYPES.a) return a
    return type === TYPES.aaaa ? aaaa : undefined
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
    const isOwnZone = zone === undefined || zone === fold(place.zone)
    if (kind === 'node' || kind === 'namespace') {
      if (head.length === 0 && !isOwnZone) return NO_RECORDS
      return isOwnZone ? this.#inCatalog(kind, head, operations) : 'missing'
    }
    const found =
      kind === 'service'
        ? this.#services.find(name, { operations, domain: domain.name })
        : this.#zone(name, operations)
    return found ?? (gapToPeers === undefined ? 'missing' : 'unsure')
  }

  #zone({ zone = '' }: Name, operations: Operations): RecordSet | undefined {
    return this.#zonesOf(operations)().has(zone) ? NO_RECORDS : undefined
  }

  #address(head: readonly string[]): Found {
    if (head.length === 0) return NO_RECORDS
    const host = hostOfHex(head.join('.'))
    return host ? addressRecords([host], this.#options.ttl) : 'missing'
  }

  #inCatalog(kind: 'node' | 'namespace', head: readonly string[], operations: Operations): Found {
    const point = operations.catalog.readNow()
    if (!point) return 'unsure'
    const machines = this.#machines
    const found =
      kind === 'node' ? machines.machine(head, operations) : machines.namespace(head, operations)
    return found ?? (point.staleMs === undefined ? 'missing' : 'unsure')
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

/** The folded zones in which the caller can see an instance. */
function zonesOf({ instances }: Operations): ReadonlySet<string> {
  const zones = new Set([fold(instances.place.zone)])
  for (const service of unlessRefused(() => instances.list({})) ?? []) {
    for (const zone of service.zones.keys()) zones.add(fold(zone))
  }
  return zones
}
