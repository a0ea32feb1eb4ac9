/**
 * Returns a node to its own member of etcd. During an election, calls time out, and the client moves
 * to the tunnel. If it stayed there, every call would also wait for the event loop of another node.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol/errors'
import { repeating, type Actor } from '@rollcall/runtime'
import { METHODS } from './client/methods.ts'
import type { EtcdParts } from './local-state.ts'

/** Each move restarts the watches. */
const TRY_EVERY_MS = 3_000
/** A member that is slower than this would soon be left again. */
const ANSWER_WITHIN_MS = 500

/** `endpoints` are those of the client: the own member, if there is one, and then the tunnel. */
export function preferOwnMember(
  { client, local, clock }: EtcdParts,
  [ownUrl]: readonly string[],
): Actor {
  const [own] = client.members()
  return repeating(clock, TRY_EVERY_MS, async () => {
    const { url } = client
    if (!own || url === ownUrl) return
    // The read succeeds only if the member has a vote and a majority, and is up to date.
    const request = { key: local.keyspace.generation }
    const answer = await unlessCode('any', () => own.read(METHODS.range, request, ANSWER_WITHIN_MS))
    if (answer) client.leave(url)
  })
}
