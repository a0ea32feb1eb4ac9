/**
 * Checks which clients and nodes can reach this node, at which address, and until when their
 * tokens are valid.
 *
 * @module
 */

import { isLoopback, isWildcard, RegistryError } from '@rollcall/protocol'
import { appendTo, getOrAdd } from '@rollcall/runtime'
import { parseListenAddress, type Config } from '../../config/index.ts'
import {
  reachableHostOf,
  dateWords,
  idOfToken,
  stateOfToken,
  type AccessList,
  type OwnedToken,
} from '../../security/index.ts'
import { readAccessFile, type AccessFile, type PublishedAccess } from '../access/access.ts'
import { issuerRisksOf } from '../issuers/without-node.ts'

/** Nacos clients add this offset to the configured port to find the gRPC port. */
const GRPC_PORT_OFFSET = 1_000

type Listening = Pick<Config, 'http' | 'nacosGrpc'>
type Access = Listening & Pick<Config, 'token' | 'access' | 'clusterSecret' | 'oldClusterSecret'>

const OLD_SECRET =
  'The node still accepts the old cluster secret; when all nodes have the new one, restart them one after the other without --old-cluster-secret.'

export function accessRisks(config: Access): string[] {
  return [...exposureRisks(config), ...(config.oldClusterSecret === undefined ? [] : [OLD_SECRET])]
}

function exposureRisks(config: Access): string[] {
  const { http, token, access, clusterSecret } = config
  const host = reachableHostOf(config)
  if (host === undefined || (token ?? access) !== undefined) return []
  const risks = [
    `The node listens on ${host} without a token, so every client that reaches it can change the registry; start it with --token or --access.`,
  ]
  if (clusterSecret === undefined && !isLoopback(http.host)) {
    risks.push(
      `The node listens on ${http.host} without a cluster secret, so every process that reaches it can join the cluster; set --cluster-secret on all nodes.`,
    )
  }
  return risks
}

/**
 * Checks the access file. A running node passes `followed`: it already knows the state of its file,
 * and would pause if it read the file again.
 */
export async function accessFileRisks(
  path: string | undefined,
  followed: Pick<AccessFile, 'current' | 'problem'> | undefined,
  nowMs: number,
): Promise<string[]> {
  const { current, problem } = followed ?? (await readOnce(path))
  const ofTokens = current ? tokenRisks(current, nowMs) : []
  if (!followed && current) return [...ofTokens, ...(await issuerRisksOf(path ?? '', current))]
  if (problem === undefined) return ofTokens
  return [
    `${problem} A running node keeps its last good file, but cannot start again.`,
    ...ofTokens,
  ]
}

async function readOnce(
  path: string | undefined,
): Promise<Partial<Pick<AccessFile, 'current' | 'problem'>>> {
  try {
    return path === undefined ? {} : { current: await readAccessFile(path) }
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    return { problem: error.message }
  }
}

/**
 * Reports nodes whose access files grant different rights. `files` has the file of each node, or
 * undefined for a node without a file. Differences in comments and layout are ignored.
 */
export function differentAccessRisks(
  files: ReadonlyMap<string, PublishedAccess | undefined>,
): string[] {
  const all = [...files.values()]
  if (new Set(all.map((file) => file?.digest)).size < 2) return []
  const nodesOf = new Map<string, string[]>()
  for (const [node, file] of files) appendTo(nodesOf, file ? nameOf(file, all) : 'none', node)
  const groups = [...nodesOf].map(([name, nodes]) => `${name} on ${nodes.sort().join(', ')}`)
  return [
    `The nodes have different access files (${groups.sort().join('; ')}), so the rights of a client depend on the node; compare the files with sha256sum, and give all nodes the same one.`,
  ]
}

function nameOf(
  { digest, sha256 }: PublishedAccess,
  all: readonly (PublishedAccess | undefined)[],
): string {
  if (sha256 !== undefined) return sha256
  const twin = all.find((other) => other?.digest === digest && other.sha256 !== undefined)
  return twin ? `the rights of ${twin.sha256}` : `other rights (${digest}, not a sha256sum)`
}

export function plainTextRisks(
  config: Listening & Pick<Config, 'tlsCert' | 'tlsAllowPlain'>,
): string[] {
  const { tlsCert, tlsAllowPlain } = config
  const host = reachableHostOf(config)
  if (host === undefined || (tlsCert !== undefined && !tlsAllowPlain)) return []
  const [fault, remedy] =
    tlsCert === undefined
      ? ['without TLS', 'set --tls-cert and --tls-key']
      : ['also without TLS', 'when all clients use https, restart it without --tls-allow-plain']
  return [
    `The node listens on ${host} ${fault}, so tokens and values cross the network in clear text; ${remedy}.`,
  ]
}

export function addressRisks({ http, advertise }: Pick<Config, 'http' | 'advertise'>): string[] {
  if (advertise !== undefined || !isWildcard(http.host)) return []
  return [
    `The node listens on all interfaces, and other nodes cannot reach it at ${http.host}; set its address with --advertise.`,
  ]
}

export function grpcPortRisks({ http, nacosGrpc }: Listening): string[] {
  const port = nacosGrpc === undefined ? undefined : parseListenAddress(nacosGrpc)?.port
  if (port === undefined || port === http.port + GRPC_PORT_OFFSET) return []
  return [
    `Nacos clients expect gRPC on the HTTP port plus ${GRPC_PORT_OFFSET}, at ${http.port + GRPC_PORT_OFFSET}, but the node serves it at ${port}; change --nacos-grpc, unless a proxy maps the ports.`,
  ]
}

type DatedToken = OwnedToken & { readonly endsAtMs: number }

const NAMED_MAX = 10

/** A cache of `datedTokens`, which each scrape calls. */
const known = new WeakMap<AccessList, readonly DatedToken[]>()

/** Returns the tokens that have an expiry date, the earliest first. */
export function datedTokens(list: AccessList): readonly DatedToken[] {
  return getOrAdd(known, list, () =>
    [...list.tokens.values()]
      .filter((token): token is DatedToken => token.endsAtMs !== undefined)
      .sort((a, b) => a.endsAtMs - b.endsAtMs),
  )
}

function tokenRisks(list: AccessList, nowMs: number): string[] {
  const inState = (state: string) =>
    datedTokens(list).filter((token) => stateOfToken(token, nowMs) === state)
  // List the tokens that can still be replaced in time first.
  const due = [...inState('expiring'), ...inState('expired')]
  const named = due.slice(0, NAMED_MAX).map((token) => {
    const { name, principal, endsAtMs } = token
    const which = name === undefined ? `sha256:${idOfToken(token)}…` : `"${name}"`
    const subject = `The token ${which} of "${principal.name}"`
    return endsAtMs > nowMs
      ? `${subject} expires ${dateWords(endsAtMs)}; give its clients a new one. "rollcall access tokens" shows whether it is in use.`
      : `${subject} expired ${dateWords(endsAtMs)}; remove it from the access file. "rollcall access tokens" shows whether a client still sends it.`
  })
  const more = due.length - named.length
  if (more === 0) return named
  return [
    ...named,
    `Further tokens expire within 14 days, or have expired (${more}); "rollcall access tokens" lists them.`,
  ]
}
