/**
 * `rollcall agent`: registers this machine and its listening services, until interrupted.
 *
 * @module
 */

import type { Command } from 'commander'
import { Reloads, setIn } from '@rollcall/runtime'
import {
  isOn,
  settingsWithLogin,
  withRegistryOptions,
  type RegistryFlags,
} from '../../client-options.ts'
import { inCommandTerms } from '../../command-terms.ts'
import type { CommandContext } from '../../context.ts'
import { lineLog } from '../../io/line-log.ts'
import { tableLines } from '../../io/output.ts'

interface AgentFlags extends RegistryFlags {
  readonly config?: string
  readonly dryRun?: true
  readonly networks?: string
  readonly programNames?: true
  readonly publishArguments?: true
}

export function addAgent(program: Command, context: CommandContext): void {
  const command = program
    .command('agent')
    .description(
      'register this machine and the services that listen on it, until interrupted; SIGHUP reloads its rules, and SIGUSR2 makes it exit for a restart, during which its services stay registered',
    )
    .option(
      '--config <FILE>',
      'rules that name, check or ignore listeners, as YAML or JSON; changes apply without a restart (env: ROLLCALL_AGENT_CONFIG)',
    )
    .option(
      '--dry-run',
      'show which rule matches each listener, without registering or checking anything',
    )
    .option(
      '--networks <NETWORK,…>',
      'offer callers only the addresses in these networks or on these interfaces, such as 10.0.0.0/16 or eth0; default: all (env: ROLLCALL_AGENT_NETWORKS)',
    )
    .option(
      '--program-names',
      'name a service after its program, such as node or java, not after its application (env: ROLLCALL_PROGRAM_NAMES)',
    )
    .option(
      '--publish-arguments',
      'publish the command line of each service, not only its program. Every reader of the registry sees it, with any password that is not in a well-known form (env: ROLLCALL_PUBLISH_ARGUMENTS)',
    )
  withRegistryOptions(command).action(async (flags: AgentFlags) => {
    const { io, env, hostname } = context
    const reloads = new Reloads()
    const restart = new AbortController()
    using lifetime = context.openLifetime({ reloads, onRestart: () => restart.abort() })
    const { dryRunAgent, runAgent } = await import('@rollcall/agent')
    const run = flags.dryRun ? dryRunAgent : runAgent
    await run({
      ...(await settingsWithLogin(flags, env)),
      hostname,
      withArguments: flags.publishArguments ?? isOn(env, 'ROLLCALL_PUBLISH_ARGUMENTS'),
      config: flags.config ?? setIn(env, 'ROLLCALL_AGENT_CONFIG'),
      networks: flags.networks ?? setIn(env, 'ROLLCALL_AGENT_NETWORKS'),
      withProgramNames: flags.programNames ?? isOn(env, 'ROLLCALL_PROGRAM_NAMES'),
      reloads,
      restart: restart.signal,
      signal: lifetime.signal,
      print: (line) => io.out(inCommandTerms(line)),
      table: (headings, rows) => tableLines(headings, rows, io),
      log: lineLog(io, { json: false }),
    })
  })
}
