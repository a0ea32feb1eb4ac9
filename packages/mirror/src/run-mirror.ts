/**
 * Connects the parts of `rollcall mirror`. `docs/adr/0038-mirror-of-other-registries.md` has the
 * design.
 *
 * @module
 */

import { UndiciSender, type Sender } from '@rollcall/client/http'
import { invalidArgument, NACOS_PUBLIC } from '@rollcall/protocol'
import {
  LinkedSignal,
  systemClock as clock,
  type Environment,
  type Logger,
} from '@rollcall/runtime'
import {
  clusterAddress,
  otherAddress,
  rollcallAddress,
  type Address,
  type OtherFlags,
  type RollcallSettings,
  type System,
} from './addresses.ts'
import { serviceFilter } from './copies.ts'
import { Endpoint } from './endpoint.ts'
import { MirrorLog, type MirrorOutput } from './mirror-log.ts'
import { MirrorStatus } from './mirror-status.ts'
import { Mirror } from './mirror.ts'
import { pairingsOf, type SidesOptions } from './sides.ts'

/**
 * The maximum time between renewals. Eureka expects a renewal every 30 s, and counts renewals for
 * its self-preservation. Some Nacos-compatible servers ignore an instance's ttl, and wait only
 * 15 s.
 */
const RENEW_MAX_MS: Readonly<Record<System, number>> = {
  eureka: 30_000,
  consul: Infinity,
  nacos: 10_000,
  kubernetes: Infinity,
}
const TIMEOUT_MS = 10_000

type Selection = Pick<SidesOptions, 'namespace' | 'group' | 'export' | 'into' | 'only'>

export interface MirrorFlags extends OtherFlags, Selection {
  readonly service?: readonly string[]
  readonly except?: readonly string[]
  readonly name?: string
  readonly dryRun?: true
  readonly remove?: true
  readonly readyFile?: string
}

export interface MirrorCommand {
  readonly system: System
  readonly urls: string | undefined
  readonly flags: MirrorFlags
  readonly times: { readonly intervalMs: number; readonly ttlMs: number; readonly keepMs: number }
  readonly signal: AbortSignal
}

/** What the mirror needs from the command that runs it. */
export interface MirrorContext {
  readonly settings: RollcallSettings
  /** Returns the token of `rollcall login`. Undefined if the mirror does not use a login. */
  readonly token: Address['token']
  readonly timeoutMs: number | undefined
  readonly env: Environment
  readonly log: Logger
  readonly output: MirrorOutput
  /** Rewrites the advice in a server's error for the user of the command. */
  readonly reword: (message: string) => string
}

/** Runs the mirror. Returns false if a dry run or a removal is not complete. */
export async function runMirror(command: MirrorCommand, context: MirrorContext): Promise<boolean> {
  const { system, flags } = command
  const { settings, token, timeoutMs = TIMEOUT_MS, env, log, output, reword } = context
  using running = new LinkedSignal(command.signal)
  const { signal } = running
  const { intervalMs, ttlMs, keepMs } = command.times
  const renewMs = Math.min(ttlMs / 3, RENEW_MAX_MS[system])
  const own = { ...rollcallAddress(settings, log, system), token }
  const other =
    system === 'kubernetes'
      ? clusterAddress(command, env, log)
      : await otherAddress({ system, urls: command.urls ?? '' }, flags, env)
  if (other.servers.some(({ url }) => own.servers.some((server) => server.url === url))) {
    throw invalidArgument('The URL points to Rollcall. Give the URL of the other registry.')
  }
  const senders: Sender[] = []
  const connect = (address: Address) => {
    const { tls, serverCheck } = address
    const sender = new UndiciSender({ tls, serverCheck, timeoutMs, clock, log })
    senders.push(sender)
    return new Endpoint({ ...address, sender, timeoutMs, clock, signal, reword })
  }
  try {
    const report = new MirrorLog(output)
    if (other.serverCheck?.isSkipped && other.servers.some(({ url }) => url.startsWith('https:'))) {
      report.note(
        "CONSUL_HTTP_SSL_VERIFY is false: the mirror does not check Consul's certificate.",
      )
    }
    const wants = serviceFilter(flags.service, flags.except ?? [])
    const native = () => connect({ ...rollcallAddress(settings, log), token })
    const shared = { name: flags.name ?? system, renewMs, clock, report }
    const reach = { own, other, connect, native, signal }
    const pairings = await pairingsOf(system, {
      ...flags,
      ...shared,
      ...command.times,
      ...reach,
      wants,
    })
    const mirrors = pairings.map((pairing) => new Mirror({ ...pairing, ...shared, keepMs }))
    const status = new MirrorStatus({
      ...shared,
      system,
      scope: scopeOf(flags),
      readyFile: flags.readyFile,
      intervalMs,
      endpoint: native(),
    })
    if (flags.dryRun ?? flags.remove) return await runOnce(mirrors, status, flags)
    const [first, second] = [other, own].map(({ servers }) => servers.map(({ url }) => url).join())
    const part =
      system === 'nacos' ? `the namespace ${flags.namespace?.join() ?? NACOS_PUBLIC} of ` : ''
    report.note(`Mirroring ${part}${first} and ${second}. Ctrl-C stops.`)
    const rounds = mirrors.map((one) => one.run({ intervalMs, signal }))
    await Promise.all([status.run(mirrors, signal), ...rounds])
    return true
  } catch (error) {
    if (signal.aborted && error === signal.reason) return false
    throw error
  } finally {
    // If the mirror of one namespace has failed, the others must end too.
    running.abort()
    await Promise.all(senders.map((sender) => sender.close()))
  }
}

/** Carries out `--dry-run` or `--remove`. Returns false if that is not complete. */
async function runOnce(
  mirrors: readonly Mirror[],
  status: MirrorStatus,
  { dryRun, remove }: MirrorFlags,
): Promise<boolean> {
  const results = await Promise.all(
    mirrors.map((one) => (dryRun ? one.dryRun({ isRemoval: remove === true }) : one.remove())),
  )
  const isComplete = results.every(Boolean)
  if (isComplete && !dryRun) await status.cancel()
  return isComplete
}

/** Returns the options that select what a mirror copies. Their order on the command line does not matter. */
function scopeOf(flags: MirrorFlags): string {
  const names = ['only', 'namespace', 'group', 'service', 'except', 'export', 'into'] as const
  return names
    .filter((name) => flags[name] !== undefined)
    .map((name) => `--${name} ${[flags[name] ?? []].flat().sort().join()}`)
    .join(' ')
}
