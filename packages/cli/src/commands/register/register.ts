/**
 * `rollcall register`: registers an instance and keeps it alive, until interrupted, as long as a
 * program runs, or until it is cancelled.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Registration } from '@rollcall/client'
import {
  ADDRESS_PATTERN,
  checkPorts,
  invalidArgument,
  LIMITS,
  originalName,
  present,
  propertyWarnings,
  storedName,
  type Check,
  type InstanceStatus,
} from '@rollcall/protocol'
import { systemClock, systemRandom } from '@rollcall/runtime'
import {
  connect,
  registrySettings,
  withClientOptions,
  type ClientFlags,
} from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { checkDuration, durationOption } from '../../options/durations.ts'
import { collect, collectMetadata, statusOption } from '../../options/filters.ts'
import { STOP_HELP, withGrace } from '../../supervisor/held-command.ts'
import { Supervisor, type SupervisorOptions } from '../../supervisor/supervisor.ts'
import { checksOf, withChecks, type AnyCheck, type CheckFlags } from './check-options.ts'

interface Flags extends ClientFlags, CheckFlags {
  readonly persistent?: boolean
  readonly removeAfterDown?: number
  readonly hostname?: string
  readonly version?: string
  readonly weight?: number
  readonly tag?: readonly string[]
  readonly meta?: Readonly<Record<string, string>>
  readonly status?: InstanceStatus
  readonly ttl?: number
  readonly grace?: number
}

const HELP = `
With COMMAND, rollcall starts that program, which may be written in any language, and registers it
once it answers. The registration is cancelled when the program exits, or before a stop signal is
forwarded to it. The exit code is that of the program.
${STOP_HELP}

With --persistent, the command returns at once. The instance stays registered until
"rollcall cancel", and the nodes run its checks. Its default id is the host and port of its address.`

export function addRegister(program: Command, context: CommandContext): void {
  const command = program
    .command('register')
    .description('register an instance, renew it until interrupted, then cancel it')
    .usage('[options] <service> [id] [-- COMMAND]')
    .argument('<service>', '', storedName)
    .argument('[id]', 'default: the name of this machine, with the port if the name is in use')
    .argument('[command...]', 'a program to run, with its arguments')
    .option(
      '--port <PORT>',
      'publish http://HOST:PORT, with the address of this machine at which PORT answers',
      parsePort,
    )
    .addHelpText('after', HELP)
    .option(
      '--address <URL>',
      'an address of the instance, scheme://host:port; may be repeated',
      collect,
    )
    .option(
      '--hostname <NAME>',
      "the hostname of the instance's machine; default with --port or COMMAND: this machine",
    )
    .option('--version <VERSION>', 'the version of the instance')
    .option('--weight <NUMBER>', 'share of traffic relative to the others, default 1', parseWeight)
    .option('--tag <TAG>', 'a tag of the instance; may be repeated', collect)
    .option('--meta <KEY=VALUE>', 'metadata; may be repeated', collectMetadata)
    .addOption(statusOption('the status of the instance; default: up'))
    .addOption(
      durationOption(
        '--ttl',
        'how long the instance stays registered without a renewal, default 90s',
      ),
    )
    .option('--persistent', 'keep the instance in the registry without renewals, and return')
    .addOption(
      durationOption(
        '--remove-after-down',
        'cancel a persistent instance whose checks have failed for this long; default: never',
      ),
    )
  withClientOptions(withGrace(withChecks(command))).action(
    async (...[service, id, words, flags]: [string, string | undefined, string[], Flags]) => {
      const { program } = context
      // If no id is given, Commander puts the first word of the program into `id`.
      const count = (id === undefined ? 0 : 1) + words.length - program.length
      if (count > 1) throw invalidArgument('Put "--" before the command that register runs.')
      if (flags.grace !== undefined && program.length === 0) {
        context.warn('--grace has no effect without a command to run.')
      }
      await register(
        { service, id: count === 1 ? storedName(id ?? '') : undefined },
        flags,
        context,
      )
    },
  )
}

/** Throws if the registry rejects the registration permanently, unless a program depends on it. */
async function register(
  at: { readonly service: string; readonly id: string | undefined },
  flags: Flags,
  context: CommandContext,
): Promise<void> {
  const { program, io, hostname, messageOf } = context
  const { port } = flags
  const checks = checksOf(flags, port !== undefined && program.length > 0 ? 'tcp' : undefined)
  const ofNodes = checksOfNodes(flags, checks, program)
  const isHere = port !== undefined || program.length > 0
  const body = bodyOf({ ...(isHere && { hostname }), ...flags })
  const names = {
    service: originalName(at.service),
    id: originalName(at.id ?? ''),
    hostname: body.hostname ?? '',
    version: body.version ?? '',
  }
  for (const texts of [names, body.metadata ?? {}, ...(body.tags ?? []).map((tag) => ({ tag }))]) {
    for (const warning of propertyWarnings(undefined, texts)) context.warn(warning)
  }
  const wanted = { ...at, body, port, checks }
  await using connection = await connect(flags, context)
  // Loaded late, like the rest of the SDK.
  const { thisHost } = await import('@rollcall/client/self-registration')
  const [server] = registrySettings(flags, context.env).servers
  const host = { ...(await thisHost(server)), hostname }
  const around = { ...connection, io, messageOf, host, clock: systemClock, random: systemRandom }
  if (ofNodes) {
    const { storeInstance } = await import('./register-persistent.ts')
    await storeInstance({ ...wanted, checks: ofNodes }, around)
    return
  }
  const { keepRegistered, prepareProgram } = await import('./keep-registered.ts')
  if (program.length > 0) {
    const keepListed = await prepareProgram(wanted, { ...around, setTitle: context.setTitle })
    const options = { log: connection.log, graceMs: flags.grace }
    context.exitWith(await runRegistered(keepListed, context, options))
    return
  }
  using lifetime = context.openLifetime()
  await keepRegistered(wanted, around, lifetime.signal)
}

/**
 * Returns the checks that the nodes run for a persistent instance, or undefined if the instance is
 * not persistent. Throws if the options conflict.
 */
function checksOfNodes(
  { persistent, removeAfterDown, ttl }: Flags,
  checks: readonly AnyCheck[],
  program: readonly string[],
): Check[] | undefined {
  if (removeAfterDown !== undefined && (persistent !== true || checks.length === 0)) {
    throw invalidArgument('--remove-after-down needs --persistent and --check.')
  }
  if (persistent !== true) return undefined
  if (program.length > 0) {
    throw invalidArgument('--persistent runs no command. Omit one of them.')
  }
  if (ttl !== undefined) throw invalidArgument('A persistent instance has no ttl. Omit --ttl.')
  return checks.map((check) => {
    if (check.target !== undefined) return check
    throw invalidArgument('Nodes run no commands. Omit --persistent, or use an agent rule.')
  })
}

/**
 * Builds the registration. It checks for common mistakes, so that no program starts with options
 * that the registry would reject.
 */
function bodyOf(flags: Flags): Registration['body'] {
  const { address = [], hostname, version, weight, tag, meta, status, ttl } = flags
  checkDuration('--ttl', ttl, [LIMITS.ttlMinMs, LIMITS.ttlMaxMs])
  const wrong = address.find((each) => !new RegExp(ADDRESS_PATTERN).test(each))
  if (wrong !== undefined) {
    const form = 'scheme://host:port, such as http://10.0.0.5:8080'
    throw invalidArgument(`--address must be ${form}, not "${wrong}".`)
  }
  checkPorts(address)
  const optional = { hostname, version, weight, tags: tag && [...tag], status, ttlMs: ttl }
  const more = { metadata: meta && { ...meta }, removeAfterDownMs: flags.removeAfterDown }
  return { addresses: [...address], ...present({ ...optional, ...more }) }
}

function parseWeight(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= LIMITS.weightMax) return Number(text)
  throw invalidArgument(`--weight must be a number from 0 to ${LIMITS.weightMax}, not "${text}".`)
}

function parsePort(text: string): number {
  const port = Number(text)
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port
  throw invalidArgument(`--port must be a number from 1 to 65535, not "${text}".`)
}

/**
 * Keeps the program registered until `signal` aborts. Resolves when the registration is cancelled,
 * or 3 s after the abort if no server answers. Call it once, when the program has been started.
 */
type KeepListed = (signal: AbortSignal) => Promise<void>

/**
 * Runs the program and returns its exit code. On a stop signal, the registration is cancelled
 * before the signal is forwarded, so that the program gets no more requests.
 */
async function runRegistered(
  keepListed: KeepListed,
  context: CommandContext,
  options: Pick<SupervisorOptions, 'log' | 'graceMs'>,
): Promise<number> {
  const ending = new AbortController()
  const unlist = async (): Promise<void> => {
    ending.abort()
    await Promise.allSettled([listed])
  }
  using supervisor = new Supervisor(context, { ...options, beforeStop: unlist })
  const running = supervisor.run(context.program, { onExit: () => ending.abort() })
  const listed = keepListed(ending.signal)
  const { code, startError } = await running
  if (startError !== undefined) context.io.err(startError)
  await listed
  return code
}
