/**
 * The errors of a member that does not run, each with its remedy.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol/errors'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import type { EtcdExit } from './etcd-process.ts'

/** Explains why the process of the member in `folder` has exited. */
export function exitProblem(exit: EtcdExit, folder: string): RegistryError {
  const { reason, isRemoved } = exit
  if (exit.hasNoVoters) {
    return unavailable(
      `All members were removed from the catalog, and this node has its last copy; keep the folder ${folder}, and run "rollcall members recover" against this node.`,
      'no_voters',
    )
  }
  if (isRemoved) {
    return unavailable(
      `The member of this node was removed from its cluster. To add it again, ${toRejoin(folder)}.`,
      'member_removed',
    )
  }
  if (exit.isDiskFull) return diskFull(folder)
  return unavailable(
    `The etcd of this node exited: ${reason.replace(/[.?]$/, '')}. If its data is damaged, ${toRejoin(folder)}.`,
    'member_failed',
  )
}

/** The steps that give a node a new member. They delete nothing, since no other copy may be left. */
export function toRejoin(folder: string): string {
  return `first check that the other nodes accept writes; then stop this node, move the folder ${folder} out of the data folder, and start the node`
}

export function diskFull(folder: string): RegistryError {
  const message = `The etcd of this node has stopped because the disk of the folder ${folder} is full; free some space, or enlarge the disk. The node then starts etcd again by itself.`
  return unavailable(message, 'disk_full')
}

export function noCluster(): RegistryError {
  const message =
    'The etcd of this node does not reach its cluster; check that the other members run and that the raft ports are open.'
  return unavailable(message, 'member_failed')
}
