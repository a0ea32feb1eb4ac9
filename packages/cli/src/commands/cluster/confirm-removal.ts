/**
 * Asks a person before the removal of a node that may be running. A node that is cut off sees all
 * others as lost, and would remove them until it has the only copy of the catalog.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { examineCluster, examinerOf, type ClusterExamination } from './examine-cluster.ts'

/** Throws unless the removal may go on. Without a terminal it sends no request, so scripts never wait. */
export async function confirmRemoval(
  id: string,
  flags: ClientFlags,
  context: CommandContext,
): Promise<void> {
  const { confirm, io } = context
  if (!confirm) return
  const cluster = await examineCluster(examinerOf(flags, { ...context, warn: () => {} }))
  const sign = signOfLife(id, cluster)
  if (sign === undefined) return
  io.err(`${sign} The removal takes its vote and its copy of the catalog from the cluster.`)
  for (const { check, message } of cluster.risks)
    if (check === 'peers' || check === 'etcd') io.err(message)
  using lifetime = context.openLifetime()
  if (await confirm(`Remove ${id} anyway?`, lifetime.signal)) return
  throw new RegistryError(
    'precondition_failed',
    'The removal was not confirmed. Nothing was changed.',
  )
}

function signOfLife(id: string, cluster: ClusterExamination): string | undefined {
  if (cluster.running.includes(id)) return `${id} is running.`
  if (cluster.listening.includes(id)) return `${id} may be running, since its port is open.`
  // Nodes of earlier releases do not report whom they reach.
  if (cluster.observations.length === 0) return `${id} may be running; no node has reported on it.`
  return undefined
}
