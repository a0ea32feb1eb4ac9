/**
 * `rollcall mirror`: copies instances between Rollcall and another registry, until interrupted.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import type { MirrorCommand, MirrorContext, MirrorFlags } from '@rollcall/mirror'
import { invalidArgument, LIMITS } from '@rollcall/protocol'
import { setIn } from '@rollcall/runtime'
import {
  registrySettings,
  timeoutOf,
  wantsJson,
  withClientOptions,
  type ClientFlags,
} from '../../client-options.ts'
import { inCommandTerms } from '../../command-terms.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { lineLog } from '../../io/line-log.ts'
import { jsonLine, plainText } from '../../io/output.ts'
import { checkDuration, durationOption } from '../../options/durations.ts'

const SYSTEMS = ['eureka', 'consul', 'nacos', 'kubernetes'] as const
const NAMESPACE = /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/
const INTERVAL_MS = 3_000
const INTERVAL_MIN_MS = 100
const INTERVAL_MAX_MS = 30_000
const TTL_MS = 300_000
/** The default of `nacos.naming.client.expired.time`, which overrides the ttl of an instance. */
const NACOS_EXPIRY_MS = 180_000
const KEEP_MS = 300_000

interface Flags extends ClientFlags, MirrorFlags {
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
      'one Consul agent, a comma-separated list of Eureka or Nacos servers, or the Kubernetes API server (default: the API server of this pod)',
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
      const { runMirror } = await import('@rollcall/mirror')
      const mirror = { system, urls, flags, times, signal: lifetime.signal } as const
      const isComplete = await runMirror(mirror, await mirrorContextOf(flags, context))
      if (!isComplete) context.exitWith(EXIT.failed)
    },
  )
}

async function mirrorContextOf(flags: Flags, { io, env }: CommandContext): Promise<MirrorContext> {
  const { loginToken } = await import('../../login/login-token.ts')
  const json = flags.json ?? wantsJson(env)
  const timeoutMs = timeoutOf(flags, env)
  const settings = registrySettings(flags, env)
  const lineOf = (facts: object, text: string): string =>
    json ? jsonLine(facts) : plainText(text).replaceAll('\n', ' ')
  return {
    settings,
    token: loginToken(settings, env),
    timeoutMs,
    env,
    log: lineLog(io, { json }),
    output: {
      out: (facts, text) => io.out(lineOf(facts, text)),
      err: (facts, text) => io.err(lineOf(facts, text)),
    },
    reword: inCommandTerms,
  }
}

function withMirrorOptions(command: Command): Command {
  const only = new Option('--only <DIRECTION>', 'copy in only this direction')
  return command
    .option('--service <NAME,…>', 'only these services, ignoring case; * matches any text', names)
    .option('--except <NAME,…>', 'skip these services', names)
    .option(
      '--namespace <ID,…>',
      'only these Nacos namespaces (default: public) or Kubernetes namespaces (default: all)',
      names,
    )
    .option(
      '--group <NAME,…>',
      'only these Nacos groups; before Nacos 3.2, the mirror then needs only the client API',
      names,
    )
    .option('--export <NAME,…>', 'the services to copy into Kubernetes; * matches any text', names)
    .option('--into <NAMESPACE>', 'the Kubernetes namespace that gets the services of --export')
    .addOption(only.choices(['to-rollcall', 'from-rollcall']))
    .option('--dry-run', 'print the changes that are due now; write nothing')
    .option('--remove', 'remove all copies and exit; stop the mirrors first')
    .option(
      '--name <NAME>',
      'the name of the mirror; mirrors with the same name share their copies (default: the name of the system; required for Kubernetes)',
    )
    .option(
      '--ready-file <FILE>',
      'touch this file after each successful round, for a readiness probe',
    )
    .addOption(
      durationOption('--interval', 'pause between two reads of the registries (default: 3s)'),
    )
    .addOption(
      durationOption(
        '--ttl',
        'how long copies stay up while no mirror runs; Nacos normally limits it to 3m (default: 5m)',
      ),
    )
    .addOption(
      durationOption(
        '--keep',
        'how long to keep a copy whose original is missing from a restarted registry (default: 5m)',
      ),
    )
    .option(
      '--credentials <FILE>',
      'a file with USER:PASSWORD for Eureka or Nacos, or with the token for Kubernetes or Consul (env: CONSUL_HTTP_TOKEN_FILE, or the token in CONSUL_HTTP_TOKEN)',
    )
    .option(
      '--other-ca <FILE>',
      'CA certificates to trust for the other registry, as PEM (env: CONSUL_CACERT, or a folder in CONSUL_CAPATH)',
    )
    .option(
      '--other-cert <FILE>',
      'the client certificate for the other registry, as PEM (env: CONSUL_CLIENT_CERT)',
    )
    .option('--other-key <FILE>', 'the private key of --other-cert (env: CONSUL_CLIENT_KEY)')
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
      'Give each cluster its own --name, with a letter or digit at both ends. Mirrors with the same name share their copies.',
    )
  }
  if (![...namespace, into ?? 'default'].every((one) => NAMESPACE.test(one))) {
    throw invalidArgument(
      'A namespace of Kubernetes has up to 63 lowercase letters, digits and "-".',
    )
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
  const { ttl = 0, only } = flags
  if (system === 'nacos' && !once && only !== 'to-rollcall' && ttl > NACOS_EXPIRY_MS) {
    warn(
      `Nacos 2 and 3 remove the copies 3 minutes after the mirror stops. For this --ttl, set nacos.naming.client.expired.time=${ttl} on all Nacos servers.`,
    )
  }
  if (once && flags.readyFile !== undefined) warn(`--ready-file has no effect with ${once}.`)
  for (const name of ['interval', 'ttl', 'keep'] as const) {
    if (once && flags[name] !== undefined) warn(`--${name} has no effect with ${once}.`)
  }
}
