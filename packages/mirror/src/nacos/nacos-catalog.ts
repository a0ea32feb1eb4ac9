/**
 * Reads the instances of one Nacos namespace. Only the admin lists include all groups and the
 * disabled instances. Each list is read as a single page, since Nacos does not keep a stable order
 * across pages.
 *
 * @module
 */

import { eachOf } from '@rollcall/client/http'
import {
  isRegistryError,
  NACOS_BEAT_KEYS,
  NACOS_DEFAULT_GROUP,
  NACOS_SEPARATOR,
  nacosServiceName,
  withNacosGroup,
  type GroupAndName,
} from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { isAbsent, notUnderstood, type Answer, type Endpoint } from '../endpoint.ts'
import { metadataOf, objectOf, stringIn, type SideEntry } from '../side.ts'

const ONE_PAGE = { pageNo: '1', pageSize: '1000000' }
const READS_AT_ONCE = 8
/**
 * Metadata keys that configure the heartbeats of a registration. They are not copied, since a copy
 * has its own timing.
 */
const TIMES: ReadonlySet<string> = new Set(Object.values(NACOS_BEAT_KEYS))
const ADMIN_LIST_PATH = '/v3/admin/ns/service/list'
const WITHOUT_LIST = 'With --group, the mirror needs only the client API of a Nacos before 3.2.'
const WITHOUT_V1 = 'This Nacos has no v1 API, so even --group needs a user in --credentials.'

type Fields = Readonly<Record<string, unknown>>

/**
 * A Nacos instance. Its id is its address, and its status is `healthy`, `unhealthy` or `disabled`.
 */
export interface NacosHost extends SideEntry {
  /** The instance's id in Rollcall. Empty if the list comes from Nacos itself. */
  readonly ownId: string
}

export interface NacosEntries {
  /** The server that has answered. */
  readonly url: string
  readonly version: 'v1' | 'v3'
  readonly hosts: readonly NacosHost[]
  readonly unreadable?: ReadonlyMap<string, string>
}

export interface CatalogPlace {
  readonly endpoint: Endpoint
  readonly namespace: string
}

export interface CatalogSelection {
  /** The Nacos groups to mirror. Undefined means all. */
  readonly groups: readonly string[] | undefined
  readonly wants: (service: string) => boolean
}

/** Reads with the API that the server has. `known` is the API of its last answer. */
export async function readCatalog(
  options: CatalogPlace & CatalogSelection,
  known: NacosEntries['version'] | undefined,
): Promise<NacosEntries> {
  const { endpoint, groups, wants } = options
  if (!groups) return readAnyList(options, known)
  if (known !== 'v3') {
    try {
      return await readClientLists(options, { groups, wants })
    } catch (error) {
      if (!isRegistryError(error) || !isAbsent(error.details)) throw error
    }
  }
  // The v3 client API has no list of services.
  const answer = await askForAll(options, ADMIN_LIST_PATH)
  if (answer.status !== 200) {
    throw endpoint.unavailable(answer, answer.status === 403 ? WITHOUT_V1 : undefined)
  }
  const list = adminListIn(answer)
  const hosts = list.hosts.filter(({ service }) => groups.includes(partsOf(service).group))
  return { ...list, hosts }
}

/** Reads the admin list of Nacos 3, which Rollcall also serves. */
export async function readAdminList(place: CatalogPlace): Promise<NacosEntries> {
  const answer = await askForAll(place, ADMIN_LIST_PATH)
  if (answer.status !== 200) throw place.endpoint.unavailable(answer)
  return adminListIn(answer)
}

/**
 * Reads the admin list of Nacos 3, or else the console list of Nacos 1 and 2, which Nacos 3
 * disables by default.
 */
async function readAnyList(
  place: CatalogPlace,
  known: NacosEntries['version'] | undefined,
): Promise<NacosEntries> {
  const { endpoint } = place
  if (known !== 'v1') {
    const answer = await askForAll(place, ADMIN_LIST_PATH)
    if (answer.status === 200) return adminListIn(answer)
    if (!isAbsent(answer)) throw endpoint.unavailable(answer, WITHOUT_LIST)
  }
  const answer = await askForAll(place, '/v1/ns/catalog/services')
  if (answer.status !== 200) throw endpoint.unavailable(answer, WITHOUT_LIST)
  const services = tryJson(answer.text)
  if (!Array.isArray(services)) throw notUnderstood(answer, WITHOUT_LIST)
  return { url: answer.url, version: 'v1', hosts: services.flatMap(hostsOf) }
}

/** Reads with the client API, which returns one service at a time and omits disabled instances. */
async function readClientLists(
  { endpoint, namespace: namespaceId }: CatalogPlace,
  { groups, wants }: { groups: readonly string[]; wants: (service: string) => boolean },
): Promise<NacosEntries> {
  const services: { readonly groupName: string; readonly name: string }[] = []
  let url = ''
  for (const groupName of groups) {
    const query = new URLSearchParams({ namespaceId, groupName, ...ONE_PAGE })
    const answer = await endpoint.get(`/v1/ns/service/list?${query.toString()}`)
    const { doms } = objectOf(answer.json)
    if (!Array.isArray(doms)) throw notUnderstood(answer)
    for (const name of doms) services.push({ groupName, name: stringIn(name) })
    url = answer.url
  }
  const hosts: NacosHost[] = []
  const unreadable = new Map<string, string>()
  await eachOf(services, READS_AT_ONCE, async ({ groupName, name }) => {
    const service = nacosServiceName({ group: groupName, name })
    if (!wants(service)) return true
    const serviceName = withNacosGroup({ group: groupName, name })
    const query = new URLSearchParams({ namespaceId, groupName, serviceName })
    const answer = await endpoint.send('GET', `/v1/ns/instance/list?${query.toString()}`)
    const listed = objectOf(tryJson(answer.text))['hosts']
    if (Array.isArray(listed)) for (const one of listed) hosts.push(hostOf(service, objectOf(one)))
    else unreadable.set(service, endpoint.unavailable(answer).message)
    return true
  })
  return { url, version: 'v1', hosts, unreadable }
}

/** Splits the service name of an entry into its Nacos group and name. */
export function partsOf(service: string): GroupAndName {
  const at = service.indexOf(NACOS_SEPARATOR)
  if (at === -1) return { group: NACOS_DEFAULT_GROUP, name: service }
  return { group: service.slice(0, at), name: service.slice(at + NACOS_SEPARATOR.length) }
}

function askForAll({ endpoint, namespace }: CatalogPlace, path: string): Promise<Answer> {
  const query = new URLSearchParams({ namespaceId: namespace, withInstances: 'true', ...ONE_PAGE })
  return endpoint.send('GET', `${path}?${query.toString()}`)
}

function adminListIn(answer: Answer): NacosEntries {
  const { pageItems } = objectOf(objectOf(tryJson(answer.text))['data'])
  if (!Array.isArray(pageItems)) throw notUnderstood(answer)
  return { url: answer.url, version: 'v3', hosts: pageItems.flatMap(hostsOf) }
}

function hostsOf(item: unknown): NacosHost[] {
  const { groupName, serviceName, clusterMap } = objectOf(item)
  const service = nacosServiceName({ group: stringIn(groupName), name: stringIn(serviceName) })
  return Object.entries(objectOf(clusterMap)).flatMap(([clusterName, cluster]) =>
    [objectOf(cluster)['hosts'] ?? []]
      .flat()
      .map((host) => hostOf(service, { ...objectOf(host), clusterName })),
  )
}

/**
 * Converts an instance in a Nacos response. The console list calls the field `valid` instead of
 * `healthy`.
 */
function hostOf(service: string, host: Fields): NacosHost {
  const { ip, port, clusterName, weight = 1, enabled, healthy = host['valid'] } = host
  const pairs = Object.entries(metadataOf(host['metadata']))
  return {
    service,
    id: `${stringIn(ip)}:${stringIn(port)}`,
    ownId: stringIn(host['rollcallId']),
    // The id of a copy ignores the case of the service, and Nacos does not.
    place: service,
    status: enabled === false ? 'disabled' : healthy === false ? 'unhealthy' : 'healthy',
    metadata: Object.fromEntries(pairs.filter(([key]) => !TIMES.has(key))),
    fields: { ip, port, clusterName, weight },
  }
}
