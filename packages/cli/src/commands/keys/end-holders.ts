/**
 * What `session end` and `lease revoke` share: they take ids, or an owner.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  hasCode,
  invalidArgument,
  RegistryError,
  type HolderKind,
} from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'

export interface Ending<Id> {
  readonly kind: HolderKind
  /** Ends one holder, and prints that. */
  readonly endOne: (connection: Awaited<ReturnType<typeof connect>>, id: Id) => Promise<void>
}

/** An id that has ended does not stop the others. The command fails afterwards. */
export function addEnding<Id>(command: Command, ending: Ending<Id>, context: CommandContext): void {
  const { kind, endOne } = ending
  command.option('--owner <NAME>', `end all ${kind}s of this principal, or subject of an issuer`)
  withClientOptions(command).action(
    async (ids: readonly Id[], flags: ClientFlags & { owner?: string }) => {
      const { owner } = flags
      if ((owner === undefined) === (ids.length === 0)) {
        throw invalidArgument(`Name either the ids of ${kind}s, or their owner with --owner.`)
      }
      await using connection = await connect(flags, context)
      if (owner !== undefined) {
        const count = await connection.client.holders.endAll({ owner, kind }).catch(withOldNode)
        const text = `Ended ${countText(count, kind)} of ${owner}.`
        connection.print({ owner, count }, text)
      }
      const missing: RegistryError[] = []
      for (const id of ids) {
        await endOne(connection, id).catch((error: unknown) => {
          if (!hasCode(error, `${kind}_not_found`)) throw error
          missing.push(error)
        })
      }
      const last = missing.pop()
      for (const { message } of missing) context.warn(message)
      if (last) throw last
    },
  )
}

function withOldNode(error: unknown): never {
  if (!hasCode(error, 'route_not_found') && !hasCode(error, 'method_not_allowed')) throw error
  const message =
    'This node runs a release before 0.5.0, which ends holders only by id. Upgrade it, or name a newer node in --server.'
  throw new RegistryError('precondition_failed', message)
}
