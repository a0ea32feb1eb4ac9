/**
 * The three timers of the first node: for the answer of the second node, for the reports of the
 * instance, and for the removal of the instance. The timers are not handed over, so a new first
 * node restarts them.
 *
 * @module
 */

import { CHECK_DEFAULTS } from '@rollcall/protocol'
import type { StoredDefinition } from '../../catalog/index.ts'
import type { CheckState, InstancePlane, InstanceRecord } from '../../instances/index.ts'
import type { CallingNodes } from '../calls/calling-nodes.ts'
import type { NetworkFault } from './probers.ts'
import { reportedIn, statusOf } from './check-states.ts'
import type { First } from './duty-state.ts'
import type { OwnChecks } from './own-checks.ts'
import { ReportTimers } from './reports.ts'
import { verdictOfFirst, type CheckVerdict } from './verdict.ts'

export interface FirstNodeParts {
  readonly instances: InstancePlane
  readonly nodes: CallingNodes
  readonly networkFault: NetworkFault
  /** When a node last joined, left or stopped answering, on the clock of the instance plane. */
  readonly disturbedAtMs: () => number
}

export interface Evaluation {
  readonly verdict: CheckVerdict
  /** Whether the instance has been down for its `removeAfterDownMs`. */
  readonly isRemovalDue: boolean
  /** The monotonic time at which the next timer expires. */
  readonly dueAtMs: number
}

/**
 * How long the first node waits for the result of the second node, in addition to the longest
 * timeout of the checks.
 */
const ANSWER_MS = 15_000

export class FirstNode {
  readonly #checks: OwnChecks
  readonly #parts: FirstNodeParts
  #askedAtMs: number | undefined
  /**
   * The timers for the current revision. A new definition restarts them, because a registration
   * shows that the instance is alive.
   */
  #since: { readonly revision: number; reportTimers?: ReportTimers; downAtMs?: number } = {
    revision: 0,
  }

  constructor(checks: OwnChecks, parts: FirstNodeParts) {
    this.#checks = checks
    this.#parts = parts
  }

  evaluate(state: First, record: InstanceRecord, nowMs: number): Evaluation {
    const { stored } = state
    if (this.#since.revision !== stored.revision) this.#since = { revision: stored.revision }
    const { called, giveUpAtMs } = this.#called(state, nowMs)
    const { states: reported, leftMs } = this.#reported(stored, record)
    const verdict = { reported, ...called }
    const removalAtMs = this.#removalAtMs(stored, verdict, nowMs)
    const coming = [giveUpAtMs, removalAtMs].filter((atMs) => atMs > nowMs)
    const dueAtMs = Math.min(nowMs + leftMs, ...coming)
    return { verdict, isRemovalDue: removalAtMs <= nowMs, dueAtMs }
  }

  /** Runs the called checks. At `giveUpAtMs`, this node stops waiting for the second node. */
  #called(
    { stored, published, canCheck, hasSecond }: First,
    nowMs: number,
  ): { readonly called: CheckVerdict; readonly giveUpAtMs: number } {
    const { checks, callsLoopback } = stored.definition
    if (!checks || !canCheck) {
      this.#stopChecks()
      const checker = checks ? 'nobody' : 'none'
      return { called: { health: published.health, checker }, giveUpAtMs: Infinity }
    }
    // When this node loses its network, checks time out before it notices that it is cut off. If
    // such a failure is not published yet, discard it by restarting the checks.
    const found = this.#checks.health
    const isUnpublished = found?.status === 'down' && published.health.status !== 'down'
    if (isUnpublished && !callsLoopback && this.#parts.networkFault.explains(found.reason))
      this.#stopChecks()

    const own = this.#checks.run(stored, published.health)
    this.#askedAtMs = published.checker === 'asked' ? (this.#askedAtMs ?? nowMs) : undefined
    const timeoutsMs = checks.map(({ timeoutMs = CHECK_DEFAULTS.timeoutMs }) => timeoutMs)
    const giveUpAtMs = (this.#askedAtMs ?? Infinity) + ANSWER_MS + Math.max(...timeoutsMs)
    const second = nowMs >= giveUpAtMs ? 'silent' : 'present'
    return { called: verdictOfFirst(published, own, hasSecond ? second : 'none'), giveUpAtMs }
  }

  /** Evaluates the reported checks. `leftMs` is the time until the next of them may lapse. */
  #reported(
    { definition }: StoredDefinition,
    record: InstanceRecord,
  ): { readonly states: readonly CheckState[]; readonly leftMs: number } {
    if (!definition.reported) return { states: [], leftMs: Infinity }
    const { instances, nodes, disturbedAtMs } = this.#parts
    const { renewedAtMs, isHome } = instances.persistent.renewalsOf(this.#checks.key)
    this.#since.reportTimers ??= new ReportTimers()
    return this.#since.reportTimers.evaluate(reportedIn(record, definition), {
      nowMs: instances.persistent.nowMs(),
      renewedAtMs,
      disturbedAtMs: disturbedAtMs(),
      wasUnreachable: !isHome || nodes.isCutOff,
      hasPeers: nodes.live.length > 1,
    })
  }

  /**
   * Returns when the instance is due for removal. A removal is final, so a failure counts only if
   * this node itself cannot have caused it.
   */
  #removalAtMs({ definition }: StoredDefinition, verdict: CheckVerdict, nowMs: number): number {
    const { removeAfterDownMs } = definition
    if (removeAfterDownMs === undefined) return Infinity
    const { health: own, isRefused } = this.#checks
    const isDown =
      (own?.status === 'down' && verdict.health.status === 'down' && !isRefused) ||
      (statusOf(verdict.reported ?? []).status === 'down' && !this.#parts.nodes.isCutOff)
    if (isDown) return (this.#since.downAtMs ??= nowMs) + removeAfterDownMs
    delete this.#since.downAtMs
    return Infinity
  }

  #stopChecks(): void {
    this.#checks.stop()
    this.#askedAtMs = undefined
  }
}
