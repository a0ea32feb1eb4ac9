/**
 * Parses the nodes and certificate names that an operator passes to `init` and `cert`. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { invalidArgument, isLoopback, isWildcard, PORT_MAX, HOST_NAME } from '@rollcall/protocol'

export interface NodePlace {
  readonly host: string
  readonly port: number
  readonly raftPort: number
}

export interface NodeList {
  readonly nodes: readonly [NodePlace, ...NodePlace[]]
  /** All nodes are on loopback, and run in the folder of `init`. */
  readonly isTrial: boolean
}

const DEFAULT_PORT = 7_070
const NODES_MAX = 9
/**
 * In a trial, the Raft port is this far above the HTTP port, because nodes on one machine often
 * have consecutive HTTP ports.
 */
const TRIAL_RAFT_STEP = 100
/** Nacos clients find the gRPC port by adding this to the port that they are configured with. */
const NACOS_GRPC_STEP = 1_000
const NODE = /^(?:\[(?<ipv6>[^\]]+)\]|(?<name>[^:]+))(?::(?<port>\d{1,5}))?$/

/** Throws `invalid_argument`. */
export function parseNodes(text: string): NodeList {
  const given = itemsOf(text).map(parseNode)
  const isTrial = given.every(({ host }) => isLoopback(host))
  const [first, ...others] = given.map(({ host, port }) => ({
    host,
    port,
    raftPort: port + (isTrial ? TRIAL_RAFT_STEP : 1),
  }))
  if (!first || given.length > NODES_MAX) {
    throw invalidArgument(`--nodes must name 1 to ${NODES_MAX} nodes, such as node1,node2,node3.`)
  }
  const nodes = [first, ...others] as const
  if (!isTrial && nodes.some(({ host, port }) => port !== first.port || isLoopback(host))) {
    throw invalidArgument(
      'The nodes share one configuration, so give all the same port. For a trial on this machine, put all on loopback: 127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003.',
    )
  }
  const addresses = nodes.flatMap((node) => [addressOf(node), raftAddressOf(node)])
  const twice = addresses.find((address, at) => addresses.indexOf(address) < at)
  if (twice !== undefined) throw invalidArgument(`Two nodes would use ${twice}; correct --nodes.`)
  if (nodes.some(({ raftPort }) => raftPort > PORT_MAX)) {
    throw invalidArgument('Each node needs a second port above its own; choose lower ports.')
  }
  return { nodes, isTrial }
}

/** Parses names for a certificate, which may start with `*.`. Throws `invalid_argument`. */
export function parseNames(text: string, option: string): string[] {
  const names = itemsOf(text)
  const wrong = names.find((name) => !isHost(name.replace(/^\*\./, '')))
  if (wrong === undefined) return names
  throw invalidArgument(
    `${option} takes host names and IP addresses without a port, not "${wrong}".`,
  )
}

export function addressOf({ host, port }: Pick<NodePlace, 'host' | 'port'>): string {
  return `${isIP(host) === 6 ? `[${host}]` : host}:${port}`
}

export function raftAddressOf({ host, raftPort }: NodePlace): string {
  return addressOf({ host, port: raftPort })
}

/**
 * Returns the node's gRPC address for Nacos clients, or undefined if that port would exceed the
 * maximum.
 */
export function nacosAddressOf({ host, port }: NodePlace): string | undefined {
  const above = port + NACOS_GRPC_STEP
  return above > PORT_MAX ? undefined : addressOf({ host, port: above })
}

function parseNode(text: string): Pick<NodePlace, 'host' | 'port'> {
  const { ipv6, name, port = DEFAULT_PORT } = NODE.exec(text)?.groups ?? {}
  const host = ipv6 ?? name ?? ''
  if (isHost(host) && !isWildcard(host) && Number(port) > 0) return { host, port: Number(port) }
  throw invalidArgument(`--nodes takes HOST or HOST:PORT, as others reach the node, not "${text}".`)
}

/**
 * Whether the text is an IP address or a host name. A name whose last label is numeric is rejected
 * as a mistyped IP address.
 */
function isHost(text: string): boolean {
  return isIP(text) !== 0 || (HOST_NAME.test(text) && !/(?:^|\.)\d*$/.test(text))
}

function itemsOf(text: string): string[] {
  return text
    .toLowerCase()
    .split(/[\s,]+/)
    .filter(Boolean)
}
