/**
 * `rollcall register`: registers an instance and keeps it alive, until interrupted or as long as a
 * program runs.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Registration, RollcallClient } from '@rollcall/client'
import {
  invalidArgument,
  type Instance,
  type InstanceStatus,
  type RegistryError,
} from '@rollcall/protocol'
import { LinkedSignal } from '@rollcall/runtime'
import {
  connect,
  registrySettings,
  withClientOptions,
  type ClientFlags,
} from '../client-options.ts'
import type { CommandContext } from '../context.ts'
import { formatDuration, parseDuration } from '../durations.ts'
import { isRegistryError } from '../errors.ts'
import { collect, collectMetadata, statusOption } from '../filters.ts'
import { healthCheck } from '../health-check.ts'
import { keepListed } from '../listed-program.ts'
import { jsonLine } from '../output.ts'
import { present } from '../present.ts'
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
}

const HELP = `
With COMMAND, it starts a program in any language, registers it when it answers, and cancels the
registration when it ends or before it receives a signal. The exit code is that of the program.

  rollcall register orders --port 8080 --check http:/health -- node app.js`

export function addRegister(program: Command, context: CommandContext): void {
  const command = program
    .command('register')
    .description('register an instance, renew it until interrupted, then cancel it')
    .usage('[options] <service> [id] [-- COMMAND]')
    .argument('<service>')
    .argument('[id]', 'default: the name of this machine, with the port if the name is in use')
    .argument('[command...]', 'a program to run, with its arguments')
    .option('--port <PORT>', 'short for --address http://THIS-MACHINE:PORT', parsePort)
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
  withClientOptions(command).action(
    async (...[service, id, words, flags]: [string, string | undefined, string[], Flags]) => {
      const { program } = context
      // Without an id, the first word of the program takes its place.
      const count = (id === undefined ? 0 : 1) + words.length - program.length
      if (count > 1) throw invalidArgument('Put "--" before the command that register runs.')
      if (flags.check !== undefined && program.length === 0) {
        throw invalidArgument('--check needs a command to run; put it at the end, after "--".')
      }
      await keepRegistered({ service, id: count === 1 ? id : undefined }, flags, context)
    },
  )
}

/** Throws if the registry rejects the registration permanently, unless a program depends on it. */
async function keepRegistered(
  { service, id }: { readonly service: string; readonly id: string | undefined },
  given: Flags,
  context: CommandContext,
): Promise<void> {
  const { program, io } = context
  await using connection = await connect(given, context)
  const { client, log, json } = connection
  const lost = new AbortController()
  let rejection: RegistryError | undefined
  const { Registrar, ownAddress } = await import('@rollcall/client')
  const registrar = new Registrar({
    client,
    log,
    onRegistered: (_, instance) => {
      io.out(json ? jsonLine(instance) : sentence(instance))
    },
    onLost: (_, error) => {
      rejection = error
      lost.abort()
      if (program.length > 0) io.err(`${service} is not registered: ${error.message}`)
    },
  })
  const { port, address = [], check = port === undefined ? undefined : 'tcp' } = given
  const [server] = registrySettings(given, context.env).servers
  const ofPort = port === undefined ? [] : [`http://${await ownAddress(server)}:${port}`]
  const flags = { ...given, address: [...address, ...ofPort] }
  const named = id ?? (await unusedId(client, { service, id: context.hostname, flags }))
  const registration = registrationOf(flags, { service, id: named })
  if (program.length > 0) {
    const isHealthy = check === undefined ? undefined : healthCheck(check, port)
    const listed = { registration, registrar, check: isHealthy, warn: io.err }
    context.exitWith(await runRegistered((signal) => keepListed(listed, signal), context))
    return
  }
  using lifetime = context.openLifetime()
  registrar.put(registration)
  using either = new LinkedSignal(lifetime.signal, lost.signal)
  await registrar.run(either.signal)
  if (rejection) throw rejection
}

interface Wanted {
  readonly service: string
  readonly id: string
  readonly flags: Flags
}

/** Appends the port to an id that belongs to an instance with other addresses. */
async function unusedId(client: RollcallClient, { service, id, flags }: Wanted): Promise<string> {
  const { address: addresses = [] } = flags
  const port = /:(\d+)$/.exec(addresses[0] ?? '')?.[1]
  if (port === undefined) return id
  try {
    const { addresses: used } = await client.instance({ service, id })
    return used.some((address) => addresses.includes(address)) ? id : `${id}:${port}`
  } catch (error) {
    // Without an answer, the registrar tries again until a server accepts the registration.
    if (isRegistryError(error)) return id
    throw error
  }
}

function registrationOf(flags: Flags, at: { service: string; id: string }): Registration {
  const { address = [], hostname, version, weight, tag, meta, status, ttl } = flags
  const optional = { hostname, version, weight, tags: tag && [...tag], status, ttlMs: ttl }
  return {
    ...at,
    body: { addresses: [...address], ...present({ ...optional, metadata: meta && { ...meta } }) },
  }
}

function sentence({ service, id, env, zone, home, ttlMs }: Instance): string {
  const ttl = formatDuration(ttlMs)
  return `Registered ${service} ${id} in ${env}/${zone} at node ${home}, with a ttl of ${ttl}.`
}

function parseWeight(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw invalidArgument(`--weight must be a number, not "${text}".`)
  return Number(text)
}

function parsePort(text: string): number {
  const port = Number(text)
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port
  throw invalidArgument(`--port must be a number from 1 to 65535, not "${text}".`)
}

function parseTtl(text: string): number {
  return parseDuration(text, '--ttl')
}
