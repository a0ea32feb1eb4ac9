/**
 * `rollcall register`: registers an instance and keeps it alive, until interrupted or as long as a
 * program runs.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Registration } from '@rollcall/client'
import { ADDRESS_PATTERN, LIMITS, invalidArgument, type InstanceStatus } from '@rollcall/protocol'
import { systemClock, systemRandom } from '@rollcall/runtime'
import {
  connect,
  registrySettings,
  withClientOptions,
  type ClientFlags,
} from '../client-options.ts'
import type { CommandContext } from '../context.ts'
import { durationText, parseDuration } from '../durations.ts'
import { collect, collectMetadata, statusOption } from '../filters.ts'
import { parseCheck } from '../health-check.ts'
import { present } from '../present.ts'
import { STOP_HELP, withGrace } from '../supervisor/held-options.ts'
import { runRegistered } from './register-run.ts'

interface Flags extends ClientFlags {
  readonly port?: number
  readonly check?: string
  readonly address?: readonly string[]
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
With COMMAND, it starts a program in any language, registers it when it answers, and cancels the
registration when it ends or before it receives a signal to stop. The exit code is that of the program.
${STOP_HELP}`

export function addRegister(program: Command, context: CommandContext): void {
  const command = program
    .command('register')
    .description('register an instance, renew it until interrupted, then cancel it')
    .usage('[options] <service> [id] [-- COMMAND]')
    .argument('<service>')
    .argument('[id]', 'default: the name of this machine, with the port if the name is in use')
    .argument('[command...]', 'a program to run, with its arguments')
    .option(
      '--port <PORT>',
      'publish http://HOST:PORT, with the address of this machine at which PORT answers',
      parsePort,
    )
    .option(
      '--check <CHECK>',
      'register COMMAND while it answers: tcp, http:/PATH or a URL; default with --port: tcp',
    )
    .addHelpText('after', HELP)
    .option(
      '--address <URL>',
      'an address of the instance, scheme://host:port; may be repeated',
      collect,
    )
    .option('--hostname <NAME>', 'the hostname of its machine')
    .option('--version <VERSION>', 'the version of the instance')
    .option('--weight <NUMBER>', 'share of traffic relative to the others, default 1', parseWeight)
    .option('--tag <TAG>', 'may be repeated', collect)
    .option('--meta <KEY=VALUE>', 'metadata; may be repeated', collectMetadata)
    .addOption(statusOption('default: up'))
    .option(
      '--ttl <DURATION>',
      'how long it stays registered without a renewal, default 90s',
      parseTtl,
    )
  withClientOptions(withGrace(command)).action(
    async (...[service, id, words, flags]: [string, string | undefined, string[], Flags]) => {
      const { program } = context
      // Without an id, the first word of the program takes its place.
      const count = (id === undefined ? 0 : 1) + words.length - program.length
      if (count > 1) throw invalidArgument('Put "--" before the command that register runs.')
      if (flags.check !== undefined && program.length === 0) {
        throw invalidArgument('--check needs a command to run; put it at the end, after "--".')
      }
      if (flags.grace !== undefined && program.length === 0) {
        context.warn('--grace has no effect without a command to run.')
      }
      await register({ service, id: count === 1 ? id : undefined }, flags, context)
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
  const { port, check: text = port === undefined ? undefined : 'tcp' } = flags
  const check = text === undefined ? undefined : parseCheck(text, port)
  const wanted = { ...at, body: bodyOf(flags), port }
  await using connection = await connect(flags, context)
  // Loaded late, like the rest of the SDK.
  const { keepRegistered, prepareProgram } = await import('../keep-registered.ts')
  const { thisHost } = await import('@rollcall/client/listing')
  const [server] = registrySettings(flags, context.env).servers
  const host = { ...(await thisHost(server)), hostname }
  const around = { ...connection, io, messageOf, host, clock: systemClock, random: systemRandom }
  if (program.length > 0) {
    const keepListed = await prepareProgram({ ...wanted, check }, around)
    const options = { log: connection.log, graceMs: flags.grace }
    context.exitWith(await runRegistered(keepListed, context, options))
    return
  }
  using lifetime = context.openLifetime()
  await keepRegistered(wanted, around, lifetime.signal)
}

/** Checks the usual mistakes, so that no program starts with options that the registry would refuse. */
function bodyOf(flags: Flags): Registration['body'] {
  const { address = [], hostname, version, weight, tag, meta, status, ttl } = flags
  if (ttl !== undefined && (ttl < LIMITS.ttlMinMs || ttl > LIMITS.ttlMaxMs)) {
    const range = `${durationText(LIMITS.ttlMinMs)} to ${durationText(LIMITS.ttlMaxMs)}`
    throw invalidArgument(`--ttl must be from ${range}.`)
  }
  const wrong = address.find((each) => !new RegExp(ADDRESS_PATTERN).test(each))
  if (wrong !== undefined) {
    const form = 'scheme://host:port, such as http://10.0.0.5:8080'
    throw invalidArgument(`--address must be ${form}, not "${wrong}".`)
  }
  const optional = { hostname, version, weight, tags: tag && [...tag], status, ttlMs: ttl }
  return { addresses: [...address], ...present({ ...optional, metadata: meta && { ...meta } }) }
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

function parseTtl(text: string): number {
  return parseDuration(text, '--ttl')
}
