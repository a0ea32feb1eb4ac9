/**
 * `rollcall members detach`: separates a copied data folder from its cluster. It calls no node.
 *
 * @module
 */

import type { Command } from 'commander'
import { printerOf } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { environmentOf } from '../run/server.ts'

interface DetachFlags {
  readonly data: string
  readonly config?: string
  readonly etcdBin?: string
  readonly json?: true
}

const DETAILS = `
The folder keeps the catalog, and forgets its cluster, its locks and its instances with a ttl. A node
that starts with it runs alone, or founds a new cluster. The command needs etcd, and the folder must
not be in use.`

export function addDetach(members: Command, context: CommandContext): void {
  members
    .command('detach')
    .description('separate a copy of a data folder from its cluster, for a drill or for staging')
    .requiredOption('--data <DIR>', 'the copy of the data folder of a member')
    .option('--config <FILE>', 'the configuration file of the node, for its settings of etcd')
    .option('--etcd-bin <FILE>', 'the etcd program; by default the one that a node would use')
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .addHelpText('after', DETAILS)
    .action(async (flags: DetachFlags) => {
      const { data, config, etcdBin } = flags
      const server = await context.loadServer()
      const detached = await server.detachCopy({
        flags: { data, config, etcdBin },
        env: environmentOf(context),
      })
      printerOf(flags, context)(detached, () => [
        `Detached ${detached.folder}. Start its node with a new cluster secret, and without the addresses of the original cluster.`,
        `The files of that cluster are now in ${detached.previous}, which you may delete.`,
      ])
    })
}
