/**
 * Checks which clients and nodes can reach this node, and at which address.
 *
 * @module
 */

import type { Config } from '../../config/index.ts'
import { isLoopback } from '../../security/index.ts'

const ALL_INTERFACES: ReadonlySet<string> = new Set(['0.0.0.0', '::'])

type Access = Pick<Config, 'http' | 'token' | 'clusterSecret' | 'oldClusterSecret'>

const OLD_SECRET =
  'The node still accepts the old cluster secret; when all nodes have the new one, restart them one after the other without --old-cluster-secret.'

export function accessRisks(config: Access): string[] {
  return [...exposureRisks(config), ...(config.oldClusterSecret === undefined ? [] : [OLD_SECRET])]
}

function exposureRisks({ http, token, clusterSecret }: Access): string[] {
  if (isLoopback(http.host) || token !== undefined) return []
  const risks = [
    `The node listens on ${http.host} without a token, so every client that reaches it can change the registry; set --token.`,
  ]
  if (clusterSecret === undefined) {
    risks.push(
      `The node listens on ${http.host} without a cluster secret, so every process that reaches it can join the cluster; set --cluster-secret on all nodes.`,
    )
  }
  return risks
}

export function addressRisks({ http, advertise }: Pick<Config, 'http' | 'advertise'>): string[] {
  if (advertise !== undefined || !ALL_INTERFACES.has(http.host)) return []
  return [
    `The node listens on all interfaces, and other nodes cannot reach it at ${http.host}; set its address with --advertise.`,
  ]
}
