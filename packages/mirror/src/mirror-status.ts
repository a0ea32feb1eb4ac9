/**
 * Tells operators whether a mirror works. The mirror registers itself as an instance of `infra.mirror`,
 * which `doctor` checks, and touches a file for the readiness probe of its pod.
 *
 * The instance has the longest ttl and stays when the mirror stops, because the copies stay too. All
 * replicas of a mirror write the same instance.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { appendFile, utimes } from 'node:fs/promises'
import { hostname } from 'node:os'
import {
  API_BASE,
  isRegistryError,
  LIMITS,
  MIRROR_KEYS,
  MIRROR_SERVICE,
  unlessCode,
} from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { orUnwritable } from '@rollcall/runtime/user-files'
import type { Endpoint } from './endpoint.ts'
import type { MirrorLog } from './mirror-log.ts'

const ROUNDS_PER_REPORT = 10
const REPORT_EVERY_MAX_MS = 30_000
/** A problem is reported only after it has lasted for this many report intervals. */
const REPORTS_OF_GRACE = 2
/**
 * How long to wait after the registration was refused. Each refusal adds a line to the audit log,
 * and `doctor` reports frequent refusals as a risk.
 */
const RETRY_REFUSED_MS = 600_000
const CHECK_EVERY_MAX_MS = 1_000
const SCOPE_MAX_LENGTH = 500

export interface MirrorStatusOptions {
  readonly system: string
  readonly name: string
  /** The options that select what the mirror copies, as on the command line. */
  readonly scope: string
  readonly readyFile: string | undefined
  readonly intervalMs: number
  /** The endpoint for Rollcall's native API. */
  readonly endpoint: Endpoint
  readonly report: Pick<MirrorLog, 'once' | 'problem'>
  readonly clock: Clock
}

export class MirrorStatus {
  readonly #options: MirrorStatusOptions
  readonly #path: string
  readonly #reportEveryMs: number
  /** Wall time of the last round without a problem. */
  #succeededAtMs: number | undefined
  #failingSinceMs: number | undefined
  #reportAtMs = 0

  constructor(options: MirrorStatusOptions) {
    const { name, system, scope, intervalMs } = options
    const hash = createHash('sha256').update(`${system} ${scope}`).digest('hex').slice(0, 8)
    this.#options = options
    this.#path = `${API_BASE}/services/${MIRROR_SERVICE}/instances/${name}-${hash}`
    this.#reportEveryMs = Math.min(ROUNDS_PER_REPORT * intervalMs, REPORT_EVERY_MAX_MS)
  }

  /** Reports only after each mirror has ended another round, so a mirror that hangs falls silent. */
  async run(mirrors: readonly { readonly rounds: number }[], signal: AbortSignal): Promise<void> {
    const { clock, intervalMs } = this.#options
    let seen = mirrors.map(({ rounds }) => rounds)
    try {
      while (await clock.sleep(Math.min(intervalMs, CHECK_EVERY_MAX_MS), signal)) {
        if (mirrors.some(({ rounds }, at) => rounds === seen[at])) continue
        seen = mirrors.map(({ rounds }) => rounds)
        await this.#roundEnded()
      }
    } catch (error) {
      if (error !== signal.reason) throw error
    }
  }

  /**
   * Removes the mirror's status instance. A refusal is ignored: a token without the right has never
   * registered the instance.
   */
  async cancel(): Promise<void> {
    await unlessCode('unavailable', () => this.#options.endpoint.send('DELETE', this.#path))
  }

  async #roundEnded(): Promise<void> {
    const { clock, report } = this.#options
    const { problem } = report
    const nowMs = clock.monotonicMs()
    if (problem === undefined) {
      await this.#touchReadyFile()
      this.#succeededAtMs = clock.wallMs()
      this.#failingSinceMs = undefined
    } else {
      this.#failingSinceMs ??= nowMs
      if (nowMs - this.#failingSinceMs < REPORTS_OF_GRACE * this.#reportEveryMs) return
    }
    if (nowMs < this.#reportAtMs) return
    this.#reportAtMs = nowMs + this.#reportEveryMs
    await this.#register(problem)
  }

  async #register(problem: string | undefined): Promise<void> {
    const { endpoint, system, name, scope, report, clock } = this.#options
    const succeededAtMs = this.#succeededAtMs
    const metadata = {
      [MIRROR_KEYS.system]: system,
      [MIRROR_KEYS.name]: name,
      [MIRROR_KEYS.scope]: scope.slice(0, SCOPE_MAX_LENGTH),
      // Include the time, because an unchanged registration would not show when it arrived.
      [MIRROR_KEYS.reportedAt]: new Date(clock.wallMs()).toISOString(),
      ...(succeededAtMs !== undefined && {
        [MIRROR_KEYS.lastSuccess]: new Date(succeededAtMs).toISOString(),
      }),
    }
    const health =
      problem === undefined
        ? { status: 'up' }
        : { status: 'down', statusReason: problem.slice(0, LIMITS.statusReasonMaxLength) }
    const body = {
      hostname: hostname(),
      addresses: [],
      ttlMs: LIMITS.ttlMaxMs,
      metadata,
      ...health,
    }
    try {
      endpoint.check(await endpoint.send('PUT', this.#path, body))
    } catch (error) {
      if (!isRegistryError(error)) throw error
      // The rounds report a registry that does not answer.
      if (error.code === 'unavailable') return
      this.#reportAtMs = clock.monotonicMs() + RETRY_REFUSED_MS
      report.once(
        `"rollcall doctor" will not notice if this mirror fails. For that, it needs nodes of 0.6.0 or later, and the right to write the service ${MIRROR_SERVICE}. ${error.message}`,
      )
    }
  }

  async #touchReadyFile(): Promise<void> {
    const { readyFile, clock } = this.#options
    if (readyFile === undefined) return
    const now = new Date(clock.wallMs())
    await orUnwritable(readyFile, async () => {
      await appendFile(readyFile, '')
      await utimes(readyFile, now, now)
    })
  }
}
