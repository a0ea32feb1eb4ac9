/**
 * `rollcall version`, which users of other tools try before `--version`.
 *
 * @module
 */

import type { Command } from 'commander'
import { wantsJson } from '../client-options.ts'
import type { CommandContext } from '../context.ts'
import { jsonLine } from '../io/output.ts'

export function addVersion(program: Command, { io, env, version }: CommandContext): void {
  program
    .command('version')
    .description('print the version of this command')
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
    .action(({ json = wantsJson(env) }: { readonly json?: boolean }) => {
      io.out(json ? jsonLine({ version }) : version)
    })
}
