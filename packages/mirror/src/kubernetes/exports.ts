/**
 * Converts instances to the endpoints of Kubernetes EndpointSlices, and back. Pure.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { isIP } from 'node:net'
import { sharesOf, withoutBrackets, type Instance } from '@rollcall/protocol'
import { appendTo, chunksOf, compareText } from '@rollcall/runtime'
import { FINGERPRINT_KEY, type SideEntry } from '../side.ts'
import {
  OWNER_LABEL,
  SERVICE_LABEL,
  type Port,
  type Service,
  type Slice,
  type SliceEndpoint,
} from './objects.ts'

const SERVICE_NAME = /^[a-z](?:[a-z\d-]{0,61}[a-z\d])?$/
const PORT_NAME_MAX_LENGTH = 15
const ENDPOINTS_MAX = 1_000
/** One address that is loopback, unspecified, link-local or mapped makes Kubernetes refuse its whole slice. */
const REFUSED_IP = /^(?:0\.0\.0\.0$|127\.|169\.254\.|224\.0\.0\.|::1?$|::ffff:|fe[89ab].:|ff.2:)/

/** The `fields` of an entry. */
type Endpoint = {
  readonly ip: string
  readonly ports: readonly Port[]
  readonly zone: string | undefined
}

/**
 * Converts the instances of a service to entries for Kubernetes. Calls `skip` with a message for
 * each service or instance that Kubernetes cannot represent.
 */
export function exportsOf(
  name: string,
  instances: readonly Instance[],
  skip: (sentence: string) => void,
): SideEntry[] {
  // Eureka clients register their names in uppercase.
  const service = name.toLowerCase()
  if (!SERVICE_NAME.test(service)) {
    skip(
      `Cannot export "${name}": Kubernetes needs up to 63 letters, digits and "-", with a letter first.`,
    )
    return []
  }
  // Pods cannot prefer one site over another, so export only the instances of the nodes' own site.
  const own = instances.filter(({ homeZone }) => homeZone === undefined)
  const shares = sharesOf(own)
  return own.flatMap(({ id, zone, addresses, metadata }, at) => {
    const places = addresses.flatMap(ipEndpointOf)
    const ip = places[0]?.ip
    if (ip === undefined) {
      skip(
        `Cannot export "${id}" of "${name}": Kubernetes needs a port at an IP address that pods can reach.`,
      )
      return []
    }
    const fields: Endpoint = { ip, ports: portsOf(places.filter((one) => one.ip === ip)), zone }
    const label = metadata[FINGERPRINT_KEY]
    const status = shares[at] ? 'ready' : 'not-ready'
    return {
      service,
      id,
      place: zone,
      status,
      metadata: label ? { [FINGERPRINT_KEY]: label } : {},
      fields,
    }
  })
}

/** Returns the copies in a slice. The reference of an endpoint has the id and the fingerprint. */
export function copiesIn({ metadata, endpoints, ports }: Slice): SideEntry[] {
  return (endpoints ?? []).map(({ addresses: [ip], conditions, targetRef, zone }) => ({
    service: metadata.labels?.[SERVICE_LABEL] ?? '',
    id: targetRef?.name ?? '',
    place: '',
    status: conditions?.ready === false ? 'not-ready' : 'ready',
    metadata: { [FINGERPRINT_KEY]: targetRef?.fieldPath ?? '' },
    fields: { ip, ports: ports ?? [], zone } satisfies Endpoint,
  }))
}

/**
 * Returns the Service's ports plus any that the copies add. Existing ports keep their numbers,
 * since callers depend on them.
 */
export function servicePortsOf(copies: readonly SideEntry[], before: readonly Port[]): Port[] {
  const all = [...before]
  for (const port of sorted(copies).flatMap((copy) => endpointIn(copy).ports)) {
    if (!all.some((one) => one.name === port.name || isSameNumber(one, port))) all.push(port)
  }
  return all
}

/**
 * Kubernetes matches the ports of a Service and of its slices by name. If the Service has the number of
 * a port under another name, as after a change from `http` to `https`, the port takes that name.
 */
function withNamesOf(servicePorts: readonly Port[], copy: SideEntry): SideEntry {
  const endpoint = endpointIn(copy)
  const has = (ports: readonly Port[], { name }: Port): boolean =>
    ports.some((one) => one.name === name)
  const ports = endpoint.ports.map((port) => {
    const known = servicePorts.find((one) => isSameNumber(one, port))
    const isRenamed = known && !has(servicePorts, port) && !has(endpoint.ports, known)
    return isRenamed ? { ...port, name: known.name } : port
  })
  return { ...copy, fields: { ...endpoint, ports } }
}

function isSameNumber(left: Port, right: Port): boolean {
  return left.port === right.port && left.protocol === right.protocol
}

/**
 * Groups the copies into slices, each with one address family and one list of ports. Equal copies
 * give equal slices.
 */
export function slicesOf(copies: readonly SideEntry[], { metadata, spec }: Service): Slice[] {
  const { name, uid, labels } = metadata
  const groups = new Map<string, SideEntry[]>()
  for (const copy of sorted(copies).map((one) => withNamesOf(spec.ports ?? [], one))) {
    const { ip, ports } = endpointIn(copy)
    appendTo(groups, [isIP(ip), ...ports.map((one) => `${one.name}:${one.port}`)].join(), copy)
  }
  return [...groups].flatMap(([key, group]) =>
    [...chunksOf(group, ENDPOINTS_MAX)].map((some, at) => {
      const { ip, ports } = endpointIn(group[0])
      const hash = createHash('sha256').update(`${key} ${at}`).digest('hex').slice(0, 10)
      return {
        metadata: {
          name: `${name}-rollcall-${hash}`,
          labels: {
            [SERVICE_LABEL]: name,
            [OWNER_LABEL]: labels?.[OWNER_LABEL] ?? '',
            'endpointslice.kubernetes.io/managed-by': 'rollcall-mirror',
          },
          // Without an owner, the slice would outlive its Service.
          ownerReferences: [{ apiVersion: 'v1', kind: 'Service', name, uid }],
        },
        addressType: `IPv${isIP(ip)}`,
        ports,
        endpoints: some.map(endpointOf),
      }
    }),
  )
}

function endpointOf(copy: SideEntry): SliceEndpoint {
  const { ip, zone } = endpointIn(copy)
  const ready = copy.status === 'ready'
  return {
    addresses: [ip],
    conditions: { ready, serving: ready },
    targetRef: {
      kind: 'RollcallInstance',
      name: copy.id,
      fieldPath: copy.metadata[FINGERPRINT_KEY] ?? '',
    },
    ...(zone !== undefined && { zone }),
  }
}

function endpointIn(copy: SideEntry | undefined): Endpoint {
  return copy?.fields as Endpoint
}

function sorted(copies: readonly SideEntry[]): SideEntry[] {
  return copies.toSorted((a, b) => compareText(a.id, b.id))
}

function ipEndpointOf(address: string): { scheme: string; ip: string; port: number }[] {
  const [, scheme = '', host = '', port] =
    /^([a-z][^:]*):\/\/(\[.*?\]|[^:]+):(\d+)/i.exec(address) ?? []
  if (isIP(withoutBrackets(host)) === 0 || !URL.canParse(`http://${host}:${port}`)) return []
  // Kubernetes accepts only the shortest spelling of an IPv6 address.
  const ip = withoutBrackets(new URL(`http://${host}`).hostname)
  return REFUSED_IP.test(ip) || Number(port) === 0 ? [] : [{ scheme, ip, port: Number(port) }]
}

/**
 * Names each port after its scheme. Further ports with the same scheme get a number, such as
 * `http-2`.
 */
function portsOf(places: readonly { scheme: string; port: number }[]): Port[] {
  const names = places.map(({ scheme }) =>
    scheme
      .toLowerCase()
      .replace(/[^a-z\d]/g, '')
      .slice(0, PORT_NAME_MAX_LENGTH),
  )
  return places.map(({ port }, at) => {
    const name = names[at] ?? ''
    const count = names.slice(0, at + 1).filter((one) => one === name).length
    return {
      name: count === 1 ? name : `${name}-${count}`,
      protocol: name === 'udp' ? 'UDP' : 'TCP',
      port,
    }
  })
}
