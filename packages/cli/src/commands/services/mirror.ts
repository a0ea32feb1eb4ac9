/**
 * `rollcall mirror`: copies instances between Rollcall and another registry, until interrupted.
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

const SYSTEMS = ['eureka', 'consul', 'nacos', 'kubernetes'] as const
const NAMESPACE = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/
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
    .description('copy instances between Rollcall and Eureka, Consul, Nacos or Kubernetes')
    // The error of `choices` would repeat a URL in this place, with its password.
    .argument('<system>', 'eureka, consul, nacos or kubernetes')
    .argument(
      '[url]',
      'one agent of Consul, or the servers of Eureka or Nacos, separated by commas; or the API server of Kubernetes (default: that of this pod)',
    )
  withClientOptions(withMirrorOptions(command)).action(
    async (word: string, urls: string | undefined, flags: Flags) => {
      const system = SYSTEMS.find((one) => one === word)
      if (!system)
        throw invalidArgument('The first argument must be eureka, consul, nacos or kubernetes.')
      if (system === 'kubernetes') checkKubernetes(flags)
      else if (urls === undefined) throw invalidArgument(`Give the URL after "${system}".`)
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
    .option(
      '--namespace <ID,…>',
      'these namespaces of Nacos (default: public) or Kubernetes (default: all)',
      names,
    )
    .option('--group <NAME,…>', "only these groups of Nacos; needs only its clients' API", names)
    .option('--export <NAME,…>', 'the services that Kubernetes gets; * matches any text', names)
    .option('--into <NAMESPACE>', 'the namespace of Kubernetes for --export')
    .addOption(only.choices(['to-rollcall', 'from-rollcall']))
    .option('--dry-run', 'print the changes that are due now; write nothing')
    .option('--remove', 'remove all copies and exit; stop the mirrors first')
    .option(
      '--name <NAME>',
      'mirrors with one name share their copies (default: the system; Kubernetes needs one)',
    )
    .option('--ready-file <FILE>', 'touch this file after each successful round, for a probe')
    .addOption(durationOption('--interval', 'pause between two readings (default: 3s)'))
    .addOption(durationOption('--ttl', 'how long copies stay up without a mirror (default: 5m)'))
    .addOption(
      durationOption('--keep', 'how long a restarted side may lack an instance (default: 5m)'),
    )
    .option(
      '--credentials <FILE>',
      'contains USER:PASSWORD of Eureka or Nacos, or the token of Kubernetes or Consul (env: CONSUL_HTTP_TOKEN_FILE, or the token in CONSUL_HTTP_TOKEN)',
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

function checkKubernetes({ name = '', namespace = [], into, only, remove, ...flags }: Flags): void {
  // The name becomes the value of a label, which needs a letter or digit at both ends.
  if (!/^[a-z\d](?:.*[a-z\d])?$/i.test(name)) {
    throw invalidArgument(
      'Give each cluster a --name of its own, with a letter or digit at both ends. Mirrors with one name share their copies.',
    )
  }
  if (![...namespace, into ?? 'default'].every((one) => NAMESPACE.test(one))) {
    throw invalidArgument('A namespace of Kubernetes has up to 63 small letters, digits and "-".')
  }
  const isExport = (flags.export ?? into) !== undefined || only === 'from-rollcall'
  if (isExport && (into === undefined || (!flags.export && !remove))) {
    throw invalidArgument('To copy services into Kubernetes, give both --export and --into.')
  }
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
      'ROLLCALL_ENV has no effect on "mirror": it uses the env of the node, the --namespace of Nacos, or the annotation rollcall/env.',
    )
  }
  const ofSystem = {
    namespace: 'nacos kubernetes',
    group: 'nacos',
    export: 'kubernetes',
    into: 'kubernetes',
  }
  for (const [name, systems] of Object.entries(ofSystem)) {
    if (name in flags && !systems.includes(system)) warn(`--${name} has no effect with ${system}.`)
  }
  const once = flags.dryRun ? '--dry-run' : flags.remove && '--remove'
  if (once && flags.readyFile !== undefined) warn(`--ready-file has no effect with ${once}.`)
  for (const name of ['interval', 'ttl', 'keep'] as const) {
    if (once && flags[name] !== undefined) warn(`--${name} has no effect with ${once}.`)
  }
}
