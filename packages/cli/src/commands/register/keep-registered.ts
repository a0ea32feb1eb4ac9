/**
 * Keeps the instance of `rollcall register` registered, either until the command is interrupted or
 * as long as its program runs.
 *
 * @module
 */

import process from 'node:process'
import { Prober } from '@rollcall/checks'
import type { Registration } from '@rollcall/client'
import {
  IdClaims,
  checkNames,
  endpointOf,
  idsWithPort,
  withOwnMetadata,
  type Host,
  type IdClaim,
  type IdClaimOptions,
  type OwnPort,
} from '@rollcall/client/self-registration'
import {
  CHECKS_METADATA_KEY,
  checksText,
  shownName,
  STARTING_TITLE,
  withShownNames,
  type Instance,
  type RegistryError,
} from '@rollcall/protocol'
import {
  LinkedSignal,
  systemClock,
  together,
  untilAborted,
  type Clock,
  type Random,
} from '@rollcall/runtime'
import type { Connection } from '../../client-options.ts'
import type { CommandContext, Io } from '../../context.ts'
import { jsonLine } from '../../io/output.ts'
import { formatDuration } from '../../options/durations.ts'
import type { AnyCheck } from './check-options.ts'
import { HealthCheck } from './health-check.ts'
import { followProgram, type ListedProgram } from './listed-program.ts'

export interface OwnInstance {
  readonly service: string
  readonly id: string | undefined
  /** The registration, without the address that is derived from `port`. */
  readonly body: Registration['body']
  readonly port: number | undefined
  /** The health checks, which all have the same timing. */
  readonly checks: readonly AnyCheck[]
}

export interface KeeperParts extends Pick<Connection, 'client' | 'log' | 'json'> {
  readonly io: Pick<Io, 'out' | 'err'>
  readonly messageOf: CommandContext['messageOf']
  readonly setTitle?: CommandContext['setTitle']
  readonly host: Host
  readonly clock: Clock
  readonly random: Random
}

/**
 * Keeps the instance registered until `signal` aborts. Throws if the registry rejects the instance,
 * or if a newer process takes over its id.
 */
export async function keepRegistered(
  wanted: OwnInstance,
  around: KeeperParts,
  signal: AbortSignal,
): Promise<void> {
  using ending = new LinkedSignal(signal)
  let rejection: RegistryError | undefined
  const opened = open(wanted, around, {
    onLost: (error) => {
      rejection = error
      ending.abort()
    },
  })
  const { claims, claim, port } = opened
  const offer = (...ofPort: readonly string[]) => {
    const { body } = wanted
    claim.offer({ ...body, addresses: [...body.addresses, ...ofPort] }, { isReady: true })
  }
  const follow = async (stopping: AbortSignal) => {
    if (port) {
      const found = await port.find()
      offer(found ?? port.onCard)
      const address = found ?? (await port.findLater(around.clock, stopping))
      if (address !== undefined) offer(address)
    } else offer()
    await untilAborted(stopping)
  }
  const checked = checkedProgram(wanted, around, opened)
  const run = checked ? (stopping: AbortSignal) => followProgram(checked, stopping) : follow
  await together(claims, { run }).run(ending.signal)
  if (rejection) throw rejection
}

/**
 * Call this before the program is started; it throws for wrong arguments. The returned function keeps
 * the program listed until its signal aborts. Without a check, the program is listed at once.
 */
export async function prepareProgram(
  wanted: OwnInstance,
  around: KeeperParts,
): Promise<(signal: AbortSignal) => Promise<void>> {
  const { service, body } = wanted
  const { io, host, setTitle } = around
  setTitle?.(STARTING_TITLE + service)
  const opened = open(wanted, around, {
    // Several copies of a program without an address differ only in their pid.
    spareId: `${host.hostname}:pid-${process.pid}`,
    onRegistered: () => setTitle?.(),
    onLost: (error) => {
      setTitle?.()
      io.err(
        `${shownName(service)} is not registered: ${around.messageOf(error)}${outlookOf(error)}`,
      )
    },
  })
  const { claims, claim, port } = opened
  const address = await port?.find()
  const occupied = port && address !== undefined ? { port, address } : undefined
  const checked = checkedProgram(wanted, around, opened)
  const follow = (signal: AbortSignal) => {
    if (checked) return followProgram({ ...checked, occupied }, signal)
    claim.offer(body, { isReady: true })
    return untilAborted(signal)
  }
  return (signal) => together(claims, { run: follow }).run(signal)
}

/** Combines the program with its health checks. Returns undefined if it has no checks. */
function checkedProgram(
  { service, body, checks }: OwnInstance,
  { clock, io, log }: KeeperParts,
  { claim, port }: Opened,
): ListedProgram | undefined {
  const [timing] = checks
  if (!timing) return undefined
  // Use the system clock, because a check waits for a real socket, as the search for the port does.
  const prober = new Prober(systemClock, { log })
  const check = new HealthCheck({ checks, port, given: body.addresses[0], prober })
  const named = withOwnMetadata(body, CHECKS_METADATA_KEY, checksText(checks))
  return { service, body: named, claim, check, timing, clock, warn: io.err }
}

interface Opened {
  readonly claims: IdClaims
  readonly claim: IdClaim
  readonly port: OwnPort | undefined
}

interface OpenOptions {
  readonly onLost: IdClaimOptions['onLost']
  readonly onRegistered?: () => void
  readonly spareId?: string
}

function open(
  { service, id, body, port: number }: OwnInstance,
  around: KeeperParts,
  { onLost, onRegistered, spareId }: OpenOptions,
): Opened {
  const { io, host, json } = around
  checkNames(service, id)
  const { port, addresses, machine } = endpointOf(body.addresses, number, around)
  const [first] = addresses
  const spareIds = spareId === undefined ? [] : [spareId]
  const others = first === undefined ? spareIds : idsWithPort(host.hostname, first)
  const claims = new IdClaims(around)
  const claim = claims.add({
    service,
    ids: id === undefined ? [host.hostname, ...others] : [id],
    addresses,
    machine,
    onLost,
    onRegistered: (instance, { status, statusReason }) => {
      onRegistered?.()
      // Scripts treat the first line of output as the sign that the program is ready.
      if (statusReason !== undefined && (status === 'starting' || !json)) return
      io.out(json ? jsonLine(instance) : withShownNames(sentence(instance)))
    },
  })
  return { claims, claim, port }
}

function outlookOf({ code, details }: RegistryError): string {
  if (code !== 'superseded') return ' The program keeps running, and the registration is retried.'
  return details['cancelled'] === true
    ? ''
    : ' This process takes over when the newer process has exited.'
}

function sentence({ service, id, env, zone, home, ttlMs }: Instance): string {
  const ttl = formatDuration(ttlMs)
  return `Registered ${service} ${id} in ${env}/${zone} at node ${home}, with a ttl of ${ttl}.`
}
