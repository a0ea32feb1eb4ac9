/**
 * Secure by default: a node that other machines can reach needs a token or an access file, unless
 * its operator sets `insecure`. Such a node only admits nodes that prove the cluster secret.
 *
 * @module
 */

import { invalidArgument, isLoopback } from '@rollcall/protocol'
import { assertLongSecret } from './tls/between-nodes.ts'

/** The part of the configuration that the rule checks. */
export interface ListenChoice {
  readonly http: { readonly host: string; readonly port: number }
  /** The address for DNS. */
  readonly dns?: string | undefined
  /** The address for Nacos gRPC clients. */
  readonly nacosGrpc?: string | undefined
  readonly token?: string | undefined
  /** The path of the access file. */
  readonly access?: string | undefined
  /** Addresses of other nodes. */
  readonly peers?: readonly string[]
  /** The address of the etcd member that the node runs. */
  readonly raft?: string | undefined
  /** Addresses of nodes of the cluster to join. */
  readonly join?: readonly string[]
  readonly clusterSecret?: string | undefined
  readonly oldClusterSecret?: string | undefined
  readonly insecure: boolean
  readonly tlsCert?: string | undefined
  readonly tlsKey?: string | undefined
  readonly tlsClientCa?: string | undefined
  readonly tlsAllowPlain?: boolean
}

/**
 * Refuses unsafe configurations. Throws `invalid_argument` for a node:
 *
 * - that has an old cluster secret, but no different secret that replaces it;
 * - that belongs to a cluster and has a token, but no cluster secret;
 * - on a reachable address with neither a token, an access file nor `insecure`;
 * - with DNS on a reachable address, with neither an access file nor `insecure`;
 * - with an etcd member on a reachable address, with neither a cluster secret nor `insecure`;
 * - whose cluster secret is too short for the certificates that it needs;
 * - with an incomplete set of TLS options.
 */
export function assertSafeToListen(choice: ListenChoice): void {
  const { http, raft, clusterSecret = '', insecure } = choice
  const details = { host: http.host, port: http.port }
  const { oldClusterSecret } = choice
  if (!isMissing(oldClusterSecret) && [oldClusterSecret, ''].includes(clusterSecret)) {
    const message = `Refusing to start with --old-cluster-secret but without a different --cluster-secret. Set the new secret with --cluster-secret, or omit --old-cluster-secret.`
    throw invalidArgument(message, details)
  }
  const option = clusterOption(choice)
  if (option !== undefined && !mayAdmitPeers(choice)) {
    const message = `Refusing to start with ${isMissing(choice.token) ? '--access' : '--token'} and ${option} but without --cluster-secret: nodes do not accept the token from each other. Set the same --cluster-secret on every node.`
    throw invalidArgument(message, details)
  }
  const host = reachableHostOf(choice)
  if (host !== undefined && !insecure && !isGuarded(choice)) {
    const message = `Refusing to listen on ${host}, which other machines can reach: set a secret with --token, name the clients with --access, or allow everyone with --insecure.`
    throw invalidArgument(message, details)
  }
  assertSafeDns(choice)
  assertWholeTls(choice)
  if (usesTls(choice)) assertLongSecret(clusterSecret)
  else if (raft !== undefined && !isLoopback(hostOfAddress(raft)) && !insecure) {
    const message = `Refusing to run an etcd member on ${raft}, which other machines can reach: set a secret with --cluster-secret, or allow everyone with --insecure.`
    throw invalidArgument(message, details)
  }
}

/** Returns a host at which other machines can send requests, by HTTP or gRPC. */
export function reachableHostOf({
  http,
  nacosGrpc,
}: Pick<ListenChoice, 'http' | 'nacosGrpc'>): string | undefined {
  const hosts = nacosGrpc === undefined ? [http.host] : [http.host, hostOfAddress(nacosGrpc)]
  return hosts.find((host) => !isLoopback(host))
}

function assertSafeDns({ dns, access, insecure }: ListenChoice): void {
  if (dns === undefined || isLoopback(hostOfAddress(dns)) || access !== undefined || insecure)
    return
  throw invalidArgument(
    `Refusing to answer DNS queries on ${dns}, which other machines can reach: queries carry no token, so name the networks that may ask with --access, or allow everyone with --insecure.`,
  )
}

function assertWholeTls(choice: ListenChoice): void {
  const { tlsCert, tlsKey, tlsClientCa, clusterSecret } = choice
  if (tlsCert === undefined && (tlsKey ?? tlsClientCa) !== undefined) {
    const given = tlsKey === undefined ? '--tls-client-ca' : '--tls-key'
    throw invalidArgument(
      `Refusing to start with ${given} but without --tls-cert: the node would not use TLS. Name the certificate of the node with --tls-cert.`,
    )
  }
  const option = clusterOption(choice)
  if (option !== undefined && isTlsOnly(choice) && isMissing(clusterSecret)) {
    throw invalidArgument(
      `Refusing to start with --tls-cert and ${option} but without --cluster-secret, from which nodes derive the certificates for each other. Set the same --cluster-secret on every node.`,
    )
  }
}

/**
 * True when the node connects to other nodes only with TLS. A node that has a secret but does not
 * meet this condition prefers TLS, but can do without it, since its cluster may contain release
 * 0.1.0.
 */
export function usesTls(choice: ListenChoice): boolean {
  const { raft, join = [], clusterSecret } = choice
  return !isMissing(clusterSecret) && (raft !== undefined || join.length > 0 || isTlsOnly(choice))
}

function isTlsOnly({ tlsCert, tlsAllowPlain }: ListenChoice): boolean {
  return tlsCert !== undefined && tlsAllowPlain !== true
}

/** Returns the host of `HOST:PORT`; an IPv6 address without its brackets. */
export function hostOfAddress(address: string): string {
  return address.replace(/:\d+$/, '').replace(/^\[|\]$/g, '')
}

/** Returns the first of the options that connect the node to others. */
function clusterOption({ peers = [], raft, join = [] }: ListenChoice): string | undefined {
  if (peers.length > 0) return '--peers'
  if (raft !== undefined) return '--raft'
  return join.length > 0 ? '--join' : undefined
}

/**
 * True when other nodes may join this node. A node with a token but without a cluster secret
 * rejects all other nodes. Otherwise any process that reaches the port could join, and then read
 * and change everything without the token.
 */
export function mayAdmitPeers(choice: ListenChoice): boolean {
  return !isGuarded(choice) || !isMissing(choice.clusterSecret)
}

function isGuarded({ token, access }: ListenChoice): boolean {
  return !isMissing(token) || access !== undefined
}

function isMissing(secret: string | undefined): boolean {
  return secret === undefined || secret === ''
}
