/**
 * `rollcall mirror`: copies instances between Rollcall and Eureka, Consul or Nacos, until interrupted.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import { invalidArgument, LIMITS } from '@rollcall/protocol'
import { setIn, withClientOptions } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import type { MirrorCommand, MirrorFlags } from '../../mirror/index.ts'
import { checkDuration, durationOption } from '../../options/durations.ts'

const INTERVAL_MS = 3_000
const INTERVAL_MIN_MS = 100
const INTERVAL_MAX_MS = 30_000
const TTL_MS = 300_000
const KEEP_MS = 300_000

interface Flags extends MirrorFlags {
  readonly interval?: number
  readonly ttl?: number
  readonly keep?: number
}

export function addMirror(program: Command, context: CommandContext): void {
  const command = program
    .command('mirror')
    .description('copy instances between Rollcall and Eureka, Consul or Nacos, until interrupted')
    // The error of `choices` would repeat a URL in this place, with its password.
    .argument('<system>', 'eureka, consul or nacos')
    .argument(
      '<url>',
      'one agent of Consul, or the servers of Eureka or Nacos, separated by commas',
    )
  withClientOptions(withMirrorOptions(command)).action(
    async (system: string, urls: string, flags: Flags) => {
      if (system !== 'eureka' && system !== 'consul' && system !== 'nacos') {
        throw invalidArgument('The first argument must be eureka, consul or nacos.')
      }
      if (flags.name !== undefined && !/^[\w-]{1,32}$/.test(flags.name)) {
        throw invalidArgument('--name must have 1 to 32 letters, digits, "_" or "-".')
      }
      const times = timesOf(flags)
      warnAboutUnused(system, flags, context)
      using lifetime = context.openLifetime()
      const { runMirror } = await import('../../mirror/index.ts')
      const mirror = { system, urls, flags, times, signal: lifetime.signal } as const
      if (!(await runMirror(mirror, context))) context.exitWith(EXIT.failed)
    },
  )
}

function withMirrorOptions(command: Command): Command {
  const only = new Option('--only <DIRECTION>', 'copy in one direction')
  return command
    .option('--service <NAME,…>', 'only these services, in any case; * matches any text', names)
    .option('--except <NAME,…>', 'skip these services', names)
    .option('--namespace <ID,…>', 'these namespaces of Nacos (default: public)', names)
    .option('--group <NAME,…>', "only these groups of Nacos; needs only its clients' API", names)
    .addOption(only.choices(['to-rollcall', 'from-rollcall']))
    .option('--dry-run', 'print the changes that are due now; write nothing')
    .option('--remove', 'remove all copies and exit; stop the mirrors first')
    .option('--name <NAME>', 'mirrors with one name share their copies (default: the system)')
    .addOption(durationOption('--interval', 'pause between two readings (default: 3s)'))
    .addOption(durationOption('--ttl', 'how long copies stay up without a mirror (default: 5m)'))
    .addOption(
      durationOption('--keep', 'how long a restarted side may lack an instance (default: 5m)'),
    )
    .option(
      '--credentials <FILE>',
      "contains USER:PASSWORD of Eureka or Nacos, or Consul's token (env: CONSUL_HTTP_TOKEN_FILE, or the token in CONSUL_HTTP_TOKEN)",
    )
    .option(
      '--other-ca <FILE>',
      'authorities of the other registry, as PEM (env: CONSUL_CACERT, or a folder in CONSUL_CAPATH)',
    )
    .option('--other-cert <FILE>', 'identifies the mirror there, as PEM (env: CONSUL_CLIENT_CERT)')
    .option('--other-key <FILE>', 'the key of --other-cert (env: CONSUL_CLIENT_KEY)')
}

function names(text: string, before: readonly string[] = []): readonly string[] {
  const given = text.split(',').map((name) => name.trim())
  if (given.includes('')) throw invalidArgument('A list contains an empty name.')
  return [...before, ...given]
}

function timesOf({ interval, ttl = TTL_MS, keep = KEEP_MS }: Flags): MirrorCommand['times'] {
  checkDuration('--ttl', ttl, [LIMITS.ttlMinMs, LIMITS.ttlMaxMs])
  checkDuration('--keep', keep, [0, LIMITS.ttlMaxMs])
  const intervalMaxMs = Math.min(INTERVAL_MAX_MS, Math.floor(ttl / 3))
  checkDuration('--interval', interval, [INTERVAL_MIN_MS, intervalMaxMs])
  return { intervalMs: interval ?? INTERVAL_MS, ttlMs: ttl, keepMs: keep }
}

function warnAboutUnused(system: string, flags: Flags, { env, warn }: CommandContext): void {
  if (setIn(env, 'ROLLCALL_ENV') !== undefined) {
    warn(
      'ROLLCALL_ENV has no effect on "mirror": it uses the env of the node, or the --namespace of Nacos.',
    )
  }
  for (const name of system === 'nacos' ? [] : (['namespace', 'group'] as const)) {
    if (flags[name] !== undefined) warn(`--${name} has no effect with ${system}.`)
  }
  const once = flags.dryRun ? '--dry-run' : flags.remove && '--remove'
  for (const name of ['interval', 'ttl', 'keep'] as const) {
    if (once && flags[name] !== undefined) warn(`--${name} has no effect with ${once}.`)
  }
}
