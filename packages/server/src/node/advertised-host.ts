/**
 * Compares the TLS certificate of a node with the address that the node advertises.
 *
 * Other nodes do not use this certificate, and most clients use the addresses in their own
 * configuration. So a missing host harms nobody if all clients go through a load balancer. It counts
 * as a mistake if the certificate shows that clients call the nodes one by one.
 *
 * @module
 */

import type { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { isLoopback, isWildcard } from '@rollcall/protocol'
import type { Config } from '../config/index.ts'
import { hostOfAddress, uncoveredHosts } from '../security/index.ts'

export type NodeAddresses = Partial<Pick<Config, 'id' | 'http' | 'advertise' | 'join' | 'peers'>>

export interface UncoveredHost {
  /** Whether the certificate is valid for other nodes of the cluster, and for no name of this node. */
  readonly isMistake: boolean
  readonly message: string
}

/** Returns undefined if the certificate covers the advertised host, or if that host is only local. */
export function uncoveredOwnHost(
  node: NodeAddresses,
  certificate: X509Certificate,
): UncoveredHost | undefined {
  const { id = '', http, advertise, join = [], peers = [] } = node
  const host = advertise === undefined ? http?.host : hostOfAddress(advertise)
  const covers = (one: string): boolean => uncoveredHosts(certificate, [one]).length === 0
  if (host === undefined || isWildcard(host) || isLoopback(host) || covers(host)) return undefined

  const listed = (join.length > 0 ? join : peers).map(hostOfAddress)
  const covered = listed.filter((one) => !isLoopback(one) && covers(one))
  const hasOtherName = covered.some((one) =>
    `${one}.`.toLowerCase().startsWith(`${id}.`.toLowerCase()),
  )
  // Host names in a certificate say nothing about IP addresses, which change with each new pod.
  const sibling = covered.find((one) => (isIP(one) === 0) === (isIP(host) === 0))
  const fact = `The certificate of --tls-cert is not valid for ${host}, which this node advertises`
  const remedy = `"rollcall cert renew --add ${host}" or with your own CA, and install the new certificate`
  if (sibling === undefined || hasOtherName) {
    const message = `${fact}. That matters only to clients that use this address, such as bilibili's SDKs; for them, add it with ${remedy}.`
    return { isMistake: false, message }
  }
  const message = `${fact}, although it is valid for the node at ${sibling}. Clients cannot connect to ${host}; add it with ${remedy}.`
  return { isMistake: true, message }
}
