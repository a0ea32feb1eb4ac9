/**
 * Converts a Kubernetes Service to instances. Pure.
 *
 * @module
 */

import { inBrackets, isName, KUBERNETES_KEYS, LIMITS, withoutBrackets } from '@rollcall/protocol'
import { getOrAdd, itemsOf } from '@rollcall/runtime'
import { stringIn, type SideEntry } from '../side.ts'
import {
  fullNameOf,
  type KubeNode,
  type Port,
  type Service,
  type Slice,
  type SliceEndpoint,
  type Texts,
} from './objects.ts'

const META = 'rollcall/meta-'
const ADDRESS_KINDS = ['pods', 'load-balancer', 'node-ports'] as const
/** From the best to the worst. */
const STATUSES = ['up', 'starting', 'out_of_service'] as const
const REASONS = { starting: 'not ready in Kubernetes', out_of_service: 'terminating in Kubernetes' }
/** A port may name its protocol at the start of its name, such as `grpc-admin`. */
const PROTOCOL_IN_NAME = /^(?:https|grpc|tcp|tls)(?=-|$)/

/** What the annotations of a Service and of its namespace say. */
export interface Choice {
  readonly name: string
  /** An annotation has set the name, so other Services may share it. */
  readonly isNamed: boolean
  readonly env: string | undefined
  readonly tags: readonly string[]
  readonly metadata: Texts
  readonly firstPort: string | undefined
  readonly address: (typeof ADDRESS_KINDS)[number]
}

export interface SelectedService {
  readonly service: Service
  readonly choice: Choice
  readonly slices: readonly Slice[]
}

/** A pod, a node or a load balancer. */
interface Target {
  readonly name: string
  /** Distinguishes a pod from its successor with the same name. */
  readonly uid?: string | undefined
  readonly isPod?: boolean
  readonly zone?: string | undefined
  readonly nodeName?: string | undefined
  /** An index of `STATUSES`. */
  rank: number
  readonly listens: { readonly host: string; readonly ports: readonly Port[] }[]
}

/**
 * Reads the annotations of a Service. Returns undefined if it is not mirrored, or an error message
 * if an annotation is invalid.
 */
export function choiceOf(service: Service, ofNamespace: Texts = {}): Choice | string | undefined {
  const own = service.metadata.annotations ?? {}
  const all = { ...ofNamespace, ...own }
  const mirror = all['rollcall/mirror']?.toLowerCase() ?? 'false'
  if (mirror === 'false') return undefined
  if (mirror !== 'true') return 'Set rollcall/mirror to "true" or "false".'
  const name = own['rollcall/name']
  const env = all['rollcall/env']
  const firstPort = own['rollcall/port']
  if (![name, env].every((text) => text === undefined || isName(text))) {
    return 'Use only letters, digits and ". _ - : /" in rollcall/name and rollcall/env.'
  }
  const address = ADDRESS_KINDS.find((kind) => kind === (all['rollcall/address'] ?? 'pods'))
  if (!address) return `Set rollcall/address to one of ${ADDRESS_KINDS.join(', ')}.`
  const { type, ports = [] } = service.spec
  if (firstPort !== undefined && !ports.some((port) => port.name === firstPort)) {
    return 'Set rollcall/port to the name of one of its ports.'
  }
  if (type === 'ExternalName') return 'An ExternalName has no instances.'
  const isReachable = address === 'node-ports' ? ports[0]?.nodePort : type === 'LoadBalancer'
  if (address !== 'pods' && !isReachable) return `Its type has no ${address}.`
  const tags = tagsIn(all['rollcall/tags'] ?? '')
  const pairs = Object.entries(all).filter(([key]) => key.startsWith(META))
  const metadata = Object.fromEntries(pairs.map(([key, text]) => [key.slice(META.length), text]))
  const isNamed = name !== undefined
  return { name: name ?? service.metadata.name, isNamed, env, tags, metadata, firstPort, address }
}

/**
 * Returns the choice from which an earlier mirror has made a copy, for a Service whose annotations
 * are now wrong. Tags and metadata cannot be wrong, so they come from the present annotations.
 */
export function choiceBehind(
  copy: SideEntry,
  service: Service,
  ofNamespace: Texts = {},
): Choice | undefined {
  const {
    'rollcall/name': name,
    'rollcall/port': _port,
    ...others
  } = service.metadata.annotations ?? {}
  const [, host = '', port] =
    /\/\/(.*):(\d+)/.exec(stringIn(itemsOf(copy.fields['addresses'])[0])) ?? []
  const firstPort = service.spec.ports?.find((one) => copy.metadata[`port-${one.name}`] === port)
  const hasEnv = 'rollcall/env' in { ...ofNamespace, ...others }
  const annotations = {
    ...others,
    'rollcall/mirror': 'true',
    'rollcall/address': addressKindOf(copy, service, withoutBrackets(host)),
    ...((name !== undefined || copy.service !== service.metadata.name) && {
      'rollcall/name': copy.service,
    }),
    ...(hasEnv && { 'rollcall/env': stringIn(copy.fields['env']) }),
    ...(firstPort?.name !== undefined && { 'rollcall/port': firstPort.name }),
  }
  const metadata = { ...service.metadata, annotations }
  const choice = choiceOf({ ...service, metadata }, ofNamespace)
  return typeof choice === 'string' ? undefined : choice
}

function addressKindOf(copy: SideEntry, service: Service, host: string): Choice['address'] {
  if (KUBERNETES_KEYS.pod in copy.metadata) return 'pods'
  const ingress = service.status?.loadBalancer?.ingress ?? []
  if (ingress.some(({ ip, hostname }) => (ip ?? hostname) === host)) return 'load-balancer'
  const isAtNodePort = service.spec.ports?.some(({ nodePort }) =>
    itemsOf(copy.fields['addresses']).some((address) => stringIn(address).endsWith(`:${nodePort}`)),
  )
  return isAtNodePort ? 'node-ports' : 'pods'
}

/** Commas separate the tags, unless a backslash precedes them. */
function tagsIn(text: string): string[] {
  return text.split(/(?<!\\),/).flatMap((tag) => tag.trim().replaceAll('\\,', ',') || [])
}

/** `cluster` is the name of the mirror. `machines` has the nodes, by `fullNameOf`. */
export function originalsOf(
  chosen: SelectedService,
  cluster: string,
  machines: ReadonlyMap<string, KubeNode> | undefined,
): SideEntry[] {
  const { service, choice, slices } = chosen
  const pods = podsIn(slices)
  if (choice.address === 'pods') return pods.map((pod) => entryOf(pod, chosen, cluster))
  const { ports = [] } = service.spec
  const targets = new Map<string, Target>()
  // A node or a load balancer gets the best status among the pods behind it.
  const add = ({ name, zone, rank }: Omit<Target, 'listens'>, listens: Target['listens']): void => {
    const target = getOrAdd(targets, name, () => ({ name, zone, rank, listens }))
    target.rank = Math.min(target.rank, rank)
  }
  const nodePorts = ports.map((port) => ({ ...port, port: port.nodePort ?? 0 }))
  for (const { nodeName = '', zone, rank } of pods) {
    if (choice.address === 'node-ports') {
      const host = addressOf(machines?.get(`/${nodeName}`))
      if (host) add({ name: nodeName, zone, rank }, [{ host, ports: nodePorts }])
      continue
    }
    for (const { ip, hostname } of service.status?.loadBalancer?.ingress ?? []) {
      const host = ip ?? hostname
      if (host) add({ name: host, rank }, [{ host, ports }])
    }
  }
  return [...targets.values()].map((target) => entryOf(target, chosen, cluster))
}

/**
 * Merges the endpoints of each pod. A pod appears in one slice for each address family, and briefly
 * in two slices while it moves between them.
 */
function podsIn(slices: readonly Slice[]): Target[] {
  const pods = new Map<string, Target>()
  const ordered = slices.toSorted((a, b) => a.addressType.localeCompare(b.addressType))
  for (const { endpoints, ports } of ordered) {
    for (const endpoint of endpoints ?? []) {
      const { addresses, targetRef, zone, nodeName } = endpoint
      const isPod = targetRef?.kind === 'Pod'
      const { name = addresses[0], uid } = isPod ? targetRef : {}
      const create = (): Target => ({ name, uid, isPod, zone, nodeName, rank: 0, listens: [] })
      const pod = getOrAdd(pods, uid ?? name, create)
      pod.rank = Math.max(pod.rank, STATUSES.indexOf(statusOf(endpoint)))
      pod.listens.push({ host: addresses[0], ports: ports ?? [] })
    }
  }
  return [...pods.values()]
}

/** With `publishNotReadyAddresses`, `ready` is always true. An absent condition means ready. */
function statusOf({ conditions = {} }: SliceEndpoint): (typeof STATUSES)[number] {
  if (conditions.terminating) return 'out_of_service'
  return (conditions.serving ?? conditions.ready ?? true) ? 'up' : 'starting'
}

function addressOf(machine: KubeNode | undefined): string | undefined {
  const of = (kind: string) => machine?.status?.addresses?.find(({ type }) => type === kind)
  return (of('InternalIP') ?? of('ExternalIP'))?.address
}

function entryOf(target: Target, { service, choice }: SelectedService, cluster: string): SideEntry {
  const { name, uid = '', zone, listens } = target
  const { env, tags, firstPort } = choice
  // Most protocols know only one port and use the first address, so sort the ports. Their order in
  // a slice is random.
  const names = [firstPort, ...(service.spec.ports ?? []).map((port) => port.name ?? '')]
  const places = listens
    .flatMap(({ host, ports }) => ports.flatMap((port) => (port.port ? { host, ...port } : [])))
    .sort((a, b) => names.indexOf(a.name ?? '') - names.indexOf(b.name ?? ''))
    .slice(0, LIMITS.addressesMax)
  const addresses = places.map((at) => `${schemeOf(at)}://${inBrackets(at.host)}:${at.port}`)
  const status = STATUSES[target.rank] ?? 'up'
  const origin = fullNameOf(service)
  return {
    service: choice.name,
    id: name,
    place: [origin, uid, env, zone].join(),
    status,
    metadata: {
      ...Object.fromEntries(
        places.flatMap((at) => (at.name ? [[`port-${at.name}`, `${at.port}`]] : [])),
      ),
      ...choice.metadata,
      [KUBERNETES_KEYS.cluster]: cluster,
      [KUBERNETES_KEYS.service]: origin,
      ...(target.isPod && { [KUBERNETES_KEYS.pod]: `${service.metadata.namespace}/${name}` }),
    },
    fields: {
      env,
      zone: zone !== undefined && isName(zone) ? zone : undefined,
      addresses: [...new Set(addresses)],
      // Machines cannot resolve the name of a pod.
      hostname: listens[0]?.host,
      tags,
      statusReason: status === 'up' ? undefined : REASONS[status],
    },
  }
}

/** The default is `http`, as for `rollcall register`. */
function schemeOf({ protocol = 'TCP', appProtocol = '', name = '' }: Port): string {
  if (protocol !== 'TCP') return protocol.toLowerCase()
  const stated = appProtocol.toLowerCase().replace(/^kubernetes\.io\//, '')
  if (/^[a-z][a-z\d+.-]*$/.test(stated)) return stated === 'h2c' ? 'http' : stated
  return PROTOCOL_IN_NAME.exec(name)?.[0] ?? 'http'
}
