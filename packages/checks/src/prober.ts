/**
 * Runs a check once.
 *
 * @module
 */

import { isIP, type Socket } from 'node:net'
import { endpointOf } from '@rollcall/protocol'
import { silentLog, withoutRepeats, type Clock, type Logger } from '@rollcall/runtime'
import { Attempt } from './attempt.ts'
import { runCommand } from './command.ts'
import { authorityOf, connectToOne, discard, secure } from './connection.ts'
import { askHealth } from './grpc.ts'
import { HostNames, systemLookup, type Lookup, type HostLookup } from './host-names.ts'
import { send } from './http.ts'
import type { HttpOptions, NetworkSubject, PlannedCheck } from './plan.ts'
import { causeOf, problem, problemOfError, type Problem } from './problem.ts'

const REDIRECTS_MAX = 20
const REDIRECT_STATUSES = new Set([301, 302, 303, 307, 308])
const STOPPED = 'the check was stopped'

export interface ProbeRules {
  /** Called before each connection. Returns why the address must not be called, or undefined. */
  readonly refusal?: ((address: string, port: number) => string | undefined) | undefined
  readonly followsRedirects?: boolean | undefined
}

export interface ProbeOptions extends ProbeRules {
  readonly signal?: AbortSignal | undefined
}

/** What a checker lacks: an answer of its resolver, or a resource such as a socket. */
export type FaultCause = 'resolver' | 'resources'

export interface ProberOptions {
  readonly lookup?: Lookup | undefined
  /** Receives the faults of the checker, which no status shows. */
  readonly log?: Logger
  readonly onFault?: (cause: FaultCause) => void
}

interface Run extends ProbeRules {
  readonly attempt: Attempt
  readonly timeoutMs: number
  /** The original target as reasons show it, even after a redirect. */
  readonly shown: string
  readonly redirects: number
}

export class Prober {
  readonly #clock: Clock
  readonly #names: HostNames
  readonly #log: Logger
  readonly #onFault: ProberOptions['onFault']
  /**
   * The running attempts of each signal. They share one listener, because Node.js searches all
   * listeners whenever one is added.
   */
  readonly #attempts = new WeakMap<AbortSignal, Set<Attempt>>()

  constructor(clock: Clock, options: ProberOptions = {}) {
    const { lookup = systemLookup, log = silentLog, onFault } = options
    this.#clock = clock
    this.#names = new HostNames(clock, lookup)
    this.#log = withoutRepeats(log, clock)
    this.#onFault = onFault
  }

  /** Resolves to undefined if the check passes. Never rejects, and takes at most its timeout. */
  async probe(
    { subject, timeoutMs }: Pick<PlannedCheck, 'subject' | 'timeoutMs'>,
    { signal, refusal, followsRedirects }: ProbeOptions = {},
  ): Promise<Problem | undefined> {
    const attempt = this.#begin(timeoutMs, signal)
    if (subject.kind === 'command') {
      return this.#noted(await runCommand(subject, attempt).finally(() => attempt.finish()))
    }
    const shown = shownUrl(subject)
    try {
      const run = { attempt, timeoutMs, shown, redirects: 0, refusal, followsRedirects }
      return await this.#call(subject, run)
    } catch (error) {
      return this.#noted(problemOfError(`${shown} does not answer`, error))
    } finally {
      attempt.finish()
    }
  }

  #noted(found: Problem | undefined): Problem | undefined {
    if (found?.isOwnFault !== true) return found
    this.#onFault?.('resources')
    this.#log.warn({ reason: found.reason }, 'cannot run a check on this machine; the status stays')
    return found
  }

  async #resolve(host: string, { attempt, timeoutMs }: Run): Promise<HostLookup> {
    const resolved = await attempt
      .wait<HostLookup>((resolve) => void this.#names.resolve(host, timeoutMs / 3).then(resolve))
      .catch((error: unknown) => ({ addresses: undefined, failure: causeOf(error) }))
    const { addresses, failure } = resolved
    if (failure === undefined || failure === STOPPED) return resolved
    const outcome = addresses ? 'its last answer is used' : 'the status stays'
    const reason = `The resolver fails for ${host} (${failure}); ${outcome}.`
    this.#onFault?.('resolver')
    this.#log.warn({ reason }, 'cannot resolve the target of a check')
    return resolved
  }

  #begin(timeoutMs: number, signal: AbortSignal | undefined): Attempt {
    const others = signal && this.#attemptsOf(signal)
    const timeOut = () => attempt.breakOff(new Error(`timeout after ${timeoutMs / 1_000} s`))
    // After a stall of this process, timers run before the responses that arrived meanwhile are
    // read. So wait one more turn before timing out.
    const cancel = this.#clock.after(timeoutMs, () => this.#clock.after(0, timeOut), 'background')
    const attempt: Attempt = new Attempt(() => {
      cancel()
      others?.delete(attempt)
    })
    others?.add(attempt)
    if (signal?.aborted === true) attempt.breakOff(new Error(STOPPED))
    return attempt
  }

  #attemptsOf(signal: AbortSignal): Set<Attempt> {
    const known = this.#attempts.get(signal)
    if (known) return known
    const attempts = new Set<Attempt>()
    this.#attempts.set(signal, attempts)
    signal.addEventListener('abort', () => {
      for (const attempt of attempts) attempt.breakOff(new Error(STOPPED))
    })
    return attempts
  }

  async #call(subject: NetworkSubject, run: Run): Promise<Problem | undefined> {
    const { attempt, shown, refusal } = run
    const { host, port } = subject
    const { addresses, failure }: HostLookup =
      isIP(host) === 0 ? await this.#resolve(host, run) : { addresses: [host] }
    if (!addresses) return { ...problem(`${shown} is not resolved (${failure})`), isOwnFault: true }
    if (addresses.length === 0) return problem(`${shown} does not answer (ENOTFOUND)`)
    const refusals = addresses.map((address) => refusal?.(address, port))
    const allowed = addresses.filter((_, index) => refusals[index] === undefined)
    if (allowed.length === 0) return problem(`${shown} is not called: ${refusals[0]}`)
    const plain = await connectToOne(allowed, port, attempt)
    const socket = subject.isTls ? await secure(plain, subject, attempt) : plain
    if (subject.kind === 'http') return await this.#judgeHttp(socket, subject, run)
    if (subject.kind === 'grpc') {
      const fault = await askHealth(socket, subject, attempt)
      return fault === undefined ? undefined : problem(`${shown} ${fault}`)
    }
    discard(socket.end(), socket)
    return undefined
  }

  async #judgeHttp(
    socket: Socket,
    subject: NetworkSubject,
    run: Run,
  ): Promise<Problem | undefined> {
    const { status, location } = await send(socket, subject, run.attempt)
    if (status >= 200 && status < 300) return undefined
    const answers = `${run.shown} answers ${status}`
    if (status === subject.http?.warningStatus) return { ...problem(answers), isWarning: true }
    if (!REDIRECT_STATUSES.has(status) || location === undefined) return problem(answers)
    const follows = subject.http?.followsRedirects ?? run.followsRedirects
    if (follows !== true) return problem(`${answers}, and redirects are not followed`)
    const next = redirected(subject, location)
    if (!next) return problem(`${answers}, with a location that is not an HTTP URL`)
    if (run.redirects === REDIRECTS_MAX) return problem(`${run.shown} redirects without end`)
    const http = subject.http && httpAfter(status, subject, next)
    return await this.#call({ ...next, http }, { ...run, redirects: run.redirects + 1 })
  }
}

function shownUrl(subject: NetworkSubject): string {
  const { kind, isTls, path } = subject
  const shownPath = kind === 'grpc' && path !== '' ? `/${path}` : path.replace(/\?.*/s, '')
  return `${kind}${isTls ? 's' : ''}://${authorityOf(subject)}${shownPath}`
}

/**
 * Returns the HTTP options after a redirect. The headers and the body may be secret, so they are
 * sent only to the same server.
 */
function httpAfter(status: number, from: NetworkSubject, to: NetworkSubject): HttpOptions {
  const { method = 'GET', headers = [], body = '', ...rest } = from.http ?? {}
  if (to.host !== from.host || to.port !== from.port || to.isTls !== from.isTls) return rest
  return status >= 307 ? { ...rest, method, headers, body } : { ...rest, headers }
}

function redirected(from: NetworkSubject, location: string): NetworkSubject | undefined {
  if (!URL.canParse(location, shownUrl(from))) return undefined
  const url = new URL(location, shownUrl(from))
  if (!/^https?:$/.test(url.protocol) || url.port === '0') return undefined
  const next = endpointOf(url.origin + url.pathname + url.search, undefined)
  // A redirect to the check's `name` means the same machine, whatever the name resolves to.
  const isSameHost = next.host === from.host || next.host === from.name
  if (!isSameHost) return next
  const { authorization: _secret, ...open } = from
  const isSameServer = next.port === from.port && next.isTls === from.isTls
  return { ...(isSameServer ? from : open), ...next, host: from.host }
}
