/**
 * The intended differences between the last release and the checkout, each with its reason.
 * After a release, set `BASELINE` to that release and empty the list.
 *
 * @module
 */

import type { Release } from '../../../scripts/programs/releases.ts'
import type { IntendedDifference } from './judge/explain.ts'

/** The release whose answers the entries call `old`. They apply to no other comparison. */
export const BASELINE: Release = '0.8.0'

export const INTENDED: readonly IntendedDifference[] = [
  {
    reason:
      'A node that has no record of an instance cannot know that its client is at fault: the request may have been refused, or may have reached a node with other options. The verdicts are unchanged.',
    call: /explain/,
    place: 'body.sentence',
    old: /on this node within the last two hours|or correct the env of the client/,
    new: (old: string): string =>
      old
        .replace(
          /was not registered (in env "[^"]*" on this node) within the last two hours\. Check the server address, the env and the service name of the client\./,
          'is not known $1, which has no record of it from the last two hours. Its registration may have been refused, or may not have arrived. Check the log, the server address, the env and the service name of the client, and run "rollcall doctor", which reports refused tokens, and nodes whose ports or limits differ.',
        )
        .replace(
          'Query that env, or correct the env of the client.',
          'Query that env, or compare the env of the client with the default envs of the nodes, which apply to requests that name no env.',
        ),
  },
]
