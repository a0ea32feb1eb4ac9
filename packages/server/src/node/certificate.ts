/**
 * The certificate with which this node identifies itself to other nodes.
 *
 * @module
 */

import type { Config } from '../config/index.ts'
import { hostOfAddress, issueCertificate, type NodeCertificate } from '../security/index.ts'

/**
 * Returns a function that issues the certificate at its first call, since most nodes need none, and
 * that takes some tenths of a second. Returns undefined if the node has no cluster secret.
 */
export function certificateSource(
  config: Pick<Config, 'http' | 'advertise' | 'raft' | 'clusterSecret' | 'oldClusterSecret'>,
): (() => Promise<NodeCertificate>) | undefined {
  const { http, advertise, raft, clusterSecret, oldClusterSecret } = config
  if (clusterSecret === undefined) return undefined
  const others = [advertise, raft].flatMap((address) =>
    address === undefined ? [] : hostOfAddress(address),
  )
  const hosts = new Set([http.host, ...others])
  let certificate: Promise<NodeCertificate> | undefined
  return () => (certificate ??= issueCertificate(clusterSecret, [...hosts], oldClusterSecret))
}
