/**
 * `rollcall version`, which users of other tools try before `--version`.
 *
 * @module
 */

import type { Command } from 'commander'
import type { CommandContext } from '../context.ts'

export function addVersion(program: Command, { io, version }: CommandContext): void {
  program
    .command('version')
    .description('print the version of this command')
    .action(() => io.out(version))
}
