/**
 * Asks a person before the removal of a node that may be running. A node that is cut off sees all
 * others as lost, and would remove them until it has the only copy of the catalog.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { examineCluster, examinerOf } from './examine-cluster.ts'

/** Throws unless the removal may go on. Without a terminal it sends no request, so scripts never wait. */
export async function confirmRemoval(
  id: string,
  flags: ClientFlags,
  context: CommandContext,
): Promise<void> {
  const { confirm, io } = context
  if (!confirm) return
  const { running, risks } = await examineCluster(examinerOf(flags, { ...context, warn: () => {} }))
  if (!running.includes(id)) return
  io.err(
    `${id} is running. The removal takes its vote and its copy of the catalog from the cluster.`,
  )
  for (const { check, message } of risks) if (check === 'peers' || check === 'etcd') io.err(message)
  using lifetime = context.openLifetime()
  if (await confirm(`Remove ${id} anyway?`, lifetime.signal)) return
  throw new RegistryError(
    'precondition_failed',
    'The removal was not confirmed. Nothing was changed.',
  )
}
