/**
 * The errors of a change of the members that was not made.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { unavailable } from '../../../../catalog/engine/refusals.ts'
import { EtcdFailure } from '../../client/etcd-failure.ts'
import type { EtcdMember } from '../../client/messages.ts'

export function stillRuns({ name }: EtcdMember): RegistryError {
  const message = `The member "${name}" of the catalog is running, and has the same id or raft address as the new member; choose another --id and --raft.`
  return new RegistryError('already_exists', message, { details: { id: name } })
}

export function tooMany(limit: number): RegistryError {
  const message = `The catalog already has ${limit} members, the maximum; start this node without --raft, so that it uses the existing members.`
  return new RegistryError('limit_exceeded', message, {
    details: { what: 'members', limit, actual: limit + 1 },
  })
}

export function lastVoter(id: string): RegistryError {
  const message = `The node "${id}" is the only voting member of the catalog; let another node join first.`
  return new RegistryError('last_voter', message, { details: { id } })
}

export function changeInProgress(): RegistryError {
  return unavailable(
    'Another change of the members is in progress; try again in a few seconds.',
    'change_in_progress',
  )
}

/** Translates etcd's reasons to refuse a change. Returns undefined for any other error. */
export function refusalOf(error: unknown): RegistryError | undefined {
  if (!(error instanceof EtcdFailure)) return undefined
  return REFUSALS.find(([text]) => error.message.includes(text))?.[1]()
}

const REFUSALS: readonly (readonly [string, () => RegistryError])[] = [
  [
    'too many learner members',
    () =>
      new RegistryError(
        'join_in_progress',
        'Another node is joining the catalog; try again in a few seconds.',
      ),
  ],
  [
    'in sync with leader',
    () =>
      new RegistryError(
        'not_in_sync',
        'The new member is still copying the catalog; try again in a second.',
      ),
  ],
  [
    'unhealthy cluster',
    () =>
      unavailable(
        'etcd refuses this change, since a member is unreachable or has been connected for less than five seconds; try again. If this lasts, check that the raft ports are open, and run "rollcall doctor".',
        'unhealthy',
      ),
  ],
  [
    'not leader',
    () =>
      unavailable(
        'Another node is now the leader of the catalog; send the request there.',
        'not_leader',
      ),
  ],
]
