/**
 * The options that set how fresh a read of the catalog must be.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ReadOptions } from '@rollcall/client'
import { present } from '@rollcall/protocol'
import { numberOption } from './numbers.ts'

export interface FreshnessFlags {
  readonly linearizable?: true
  readonly minRevision?: number
}

export function withFreshness(command: Command): Command {
  return command
    .option('--linearizable', 'include every write that any node has acknowledged')
    .addOption(
      numberOption(
        '--min-revision <REVISION>',
        'wait up to 5 s until the node has reached this revision',
      ),
    )
}

export function freshnessOf({ linearizable, minRevision }: FreshnessFlags): ReadOptions {
  const consistency = linearizable === true ? ('linearizable' as const) : undefined
  return present({ consistency, minRevision })
}
