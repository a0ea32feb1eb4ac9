/**
 * Connects the parts of `rollcall mirror`. `docs/adr/0038-mirror-of-other-registries.md` has the
 * design.
 *
 * @module
 */

import { UndiciSender, type Sender } from '@rollcall/client/http'
import { invalidArgument } from '@rollcall/protocol'
import { systemClock as clock } from '@rollcall/runtime'
import { registrySettings, timeoutOf, wantsJson, type ClientFlags } from '../client-options.ts'
import type { Context } from '../context.ts'
import { lineLog } from '../line-log.ts'
import { loginToken } from '../login/login-token.ts'
import {
  otherAddress,
  rollcallAddress,
  type Address,
  type OtherFlags,
  type System,
} from './addresses.ts'
import { ConsulSide } from './consul-side.ts'
import { serviceFilter } from './copies.ts'
import { Endpoint } from './endpoint.ts'
import { EurekaSide } from './eureka-side.ts'
import { Mirror, type MirrorOptions } from './mirror.ts'
import { Report } from './report.ts'

/** Eureka expects one renewal in this time. Its self-preservation counts them. */
const EUREKA_RENEW_MS = 30_000
const TIMEOUT_MS = 10_000

export interface MirrorFlags extends ClientFlags, OtherFlags {
  readonly service?: readonly string[]
  readonly except?: readonly string[]
  readonly only?: MirrorOptions['only']
  readonly name?: string
  readonly dryRun?: true
  readonly remove?: true
}

export interface MirrorCommand {
  readonly system: System
  readonly urls: string
  readonly flags: MirrorFlags
  readonly times: { readonly intervalMs: number; readonly ttlMs: number; readonly keepMs: number }
  readonly signal: AbortSignal
}

/** Returns false if a dry run or a removal is not complete. */
export async function runMirror(command: MirrorCommand, { io, env }: Context): Promise<boolean> {
  const { system, flags, signal } = command
  const { intervalMs, ttlMs, keepMs } = command.times
  const json = flags.json ?? wantsJson(env)
  const timeoutMs = timeoutOf(flags, env) ?? TIMEOUT_MS
  const renewMs = Math.min(ttlMs / 3, system === 'eureka' ? EUREKA_RENEW_MS : Infinity)
  const log = lineLog(io, { json })
  const settings = registrySettings(flags, env)
  const own = { ...rollcallAddress(system, settings, log), token: loginToken(settings, env) }
  const other = await otherAddress(command, flags, env)
  if (other.servers.some(({ url }) => own.servers.some((server) => server.url === url))) {
    throw invalidArgument('The URL is that of Rollcall. Give the URL of the other registry.')
  }
  const senders: Sender[] = []
  const sideAt = (address: Address) => {
    const { tls, serverCheck } = address
    const sender = new UndiciSender({ tls, serverCheck, timeoutMs, clock, log })
    senders.push(sender)
    const endpoint = new Endpoint({ ...address, sender, timeoutMs, clock, signal })
    const options = { ttlMs, renewMs, isRollcall: address === own }
    return system === 'eureka'
      ? new EurekaSide(endpoint, options)
      : new ConsulSide(endpoint, options)
  }
  try {
    const report = new Report(io, { json })
    if (other.serverCheck?.isSkipped && other.servers.some(({ url }) => url.startsWith('https:'))) {
      report.note(
        "CONSUL_HTTP_SSL_VERIFY is false: the mirror does not check Consul's certificate.",
      )
    }
    const mirror = new Mirror({
      rollcall: { name: 'Rollcall', side: sideAt(own) },
      other: { name: system === 'eureka' ? 'Eureka' : 'Consul', side: sideAt(other) },
      name: flags.name ?? system,
      wants: serviceFilter(flags.service, flags.except ?? []),
      only: flags.only,
      renewMs,
      keepMs,
      clock,
      report,
    })
    if (flags.dryRun) return await mirror.dryRun({ isRemoval: flags.remove === true })
    if (flags.remove) return await mirror.remove()
    const [first, second] = [other, own].map(({ servers }) => servers.map(({ url }) => url).join())
    report.note(`Mirroring ${first} and ${second}. Ctrl-C stops.`)
    await mirror.run({ intervalMs, signal })
    return true
  } catch (error) {
    if (signal.aborted && error === signal.reason) return false
    throw error
  } finally {
    await Promise.all(senders.map((sender) => sender.close()))
  }
}
