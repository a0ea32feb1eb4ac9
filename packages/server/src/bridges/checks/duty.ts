/**
 * What this node does for one persistent instance. A review compares the present states of both
 * planes, so the next one corrects whatever could not be written.
 *
 * @module
 */

import { planCheck, UNCHECKED, type CheckRunner, type Health } from '@rollcall/checks'
import { CHECK_DEFAULTS, RegistryError } from '@rollcall/protocol'
import type { Clock, Logger } from '@rollcall/runtime'
import type { Catalog, Definition, Definitions, StoredDefinition } from '../../catalog/index.ts'
import {
  cancelledRevision,
  isLive,
  type CheckState,
  type InstanceKey,
  type InstancePlane,
  type InstanceRecord,
} from '../../instances/index.ts'
import type { CallRule } from '../../security/index.ts'
import type { CallingNodes } from '../calls/calling-nodes.ts'
import { rankFor } from '../calls/division.ts'
import type { Blindness } from './blindness.ts'
import { reportedIn, statusOf } from './check-states.ts'
import { refusalOf } from './define.ts'
import { verdictIn } from './listing.ts'
import { publish } from './publish.ts'
import { Silence } from './reports.ts'
import {
  confirming,
  needsSecond,
  verdictOfFirst,
  verdictOfSecond,
  type Verdict,
} from './verdict.ts'

export interface DutyParts {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'readNow'>
  readonly definitions: Definitions
  readonly nodes: CallingNodes
  readonly runner: CheckRunner<Duty>
  readonly blindness: Blindness
  /** The time of the plane at which a node last came, went or was quiet. */
  readonly disturbedAtMs: () => number
  readonly rule: () => CallRule
  readonly clock: Clock
  readonly log: Logger
  /** For failures that many instances may have at once. */
  readonly failureLog: Logger
}

/** The node that has changed a definition also changes the record. Others leave it this time. */
const SETTLE_MS = 1_000
const RETRY_MS = 3_000
/** The time for a second node, besides the timeout of the checks. */
const ANSWER_MS = 15_000

/** Unique, since names contain no spaces. */
export function textOf({ env, service, zone, id }: InstanceKey): string {
  return `${env} ${service} ${zone} ${id}`
}

export class Duty {
  readonly key: InstanceKey
  /** Monotonic time of the next review, if nothing changes before. */
  dueAtMs = Infinity
  /** Whether this node renews the instance and runs its checks. */
  isFirst = false
  /** Whether the last address of a check was refused. Then its failure says nothing about the target. */
  isRefused = false
  readonly #parts: DutyParts
  #settlesAtMs = 0
  #askedAtMs: number | undefined
  #downAtMs: number | undefined
  /** Remembered, since the catalog may be unavailable for longer than the tombstone lasts. */
  #cancelled: number | undefined
  /** The definition whose checks run. */
  #running: StoredDefinition | undefined
  #silence: Silence | undefined
  /** The revision of the definition for which `#silence` and `#downAtMs` count. */
  #timed = 0
  #isWriting = false

  constructor(key: InstanceKey, parts: DutyParts) {
    this.key = key
    this.#parts = parts
  }

  /** Call it when the definition has changed. */
  settle(): void {
    this.#settlesAtMs = this.#parts.clock.monotonicMs() + SETTLE_MS
  }

  /** Returns false when there is nothing left to do, until a plane changes again. */
  review(): boolean {
    const { instances, definitions, clock } = this.#parts
    const nowMs = clock.monotonicMs()
    const stored = definitions.get(this.key)
    const record = instances.persistent.recordOf(this.key)
    this.dueAtMs = Infinity
    try {
      if (!stored) return this.#withoutDefinition(record, nowMs)
      this.#withDefinition(stored, record, nowMs)
    } catch (error) {
      this.#failed(error)
    }
    return true
  }

  /** Only the home ends the record. If it is lost, nobody renews the record. */
  #withoutDefinition(record: InstanceRecord, nowMs: number): boolean {
    const { instances, catalog, nodes } = this.#parts
    this.isFirst = false
    this.#stopChecks()
    if (!isLive(record) || !record.content.persistence) return false
    const point = catalog.readNow()
    if (!point) {
      // Until a node has a view, the last status is the best that is known.
      if (nodes.live.length === 1) instances.persistent.renew(this.key)
      this.#due(nowMs + record.content.ttlMs / 3)
      return true
    }
    if (record.life.home.node !== instances.place.node) return false
    const isKnown = point.revision >= record.content.persistence.revision
    if (isKnown && nowMs >= this.#settlesAtMs) instances.cancel(this.key)
    else this.#due(nowMs)
    return true
  }

  #withDefinition(stored: StoredDefinition, record: InstanceRecord, nowMs: number): void {
    const { instances, definitions, catalog } = this.#parts
    const { node } = instances.place
    const { ranks, canCheck } = this.#ranks(stored.definition)
    const published = verdictIn(record, stored)
    const written = record.content?.persistence?.revision ?? 0
    const isViewBehind = written > Math.max(stored.revision, catalog.readNow()?.revision ?? 0)
    const isSecond = ranks[1] === node && canCheck && needsSecond(published)
    this.isFirst = ranks[0] === node
    if (this.#timed !== stored.revision) this.#stopTimes()
    this.#timed = stored.revision
    this.#cancelled = cancelledRevision(record) ?? this.#cancelled
    if ((this.#cancelled ?? 0) >= stored.revision) {
      this.#stopChecks()
      if (this.isFirst) this.#write(() => definitions.remove(this.key, stored.revision))
    } else if (!this.isFirst && !isSecond) this.#stopChecks()
    else if (isViewBehind || (written < stored.revision && nowMs < this.#settlesAtMs)) {
      // One plane is ahead of the other.
      if (this.isFirst && written > 0) instances.persistent.renew(this.key)
      this.#due(nowMs)
    } else if (this.isFirst) {
      const checks = { canCheck, hasSecond: ranks.length > 1, nowMs }
      const called = this.#verdict(stored, published, checks)
      this.#keep(stored, { ...called, reported: this.#reported(stored, record, nowMs) }, nowMs)
    } else if (written === stored.revision) this.#confirm(stored, published)
  }

  #ranks({ callsLoopback, origin }: Definition): { ranks: readonly string[]; canCheck: boolean } {
    const { live } = this.#parts.nodes
    const able = callsLoopback ? live.filter(({ machine }) => machine === origin?.machine) : live
    const canCheck = able.length > 0
    return { ranks: rankFor(textOf(this.key), canCheck ? able : live), canCheck }
  }

  #verdict(
    stored: StoredDefinition,
    published: Verdict,
    { canCheck, hasSecond, nowMs }: { canCheck: boolean; hasSecond: boolean; nowMs: number },
  ): Verdict {
    const { checks, callsLoopback } = stored.definition
    if (!checks || !canCheck) {
      this.#stopCalls()
      return { health: published.health, checker: checks ? 'nobody' : 'none' }
    }
    const found = this.#parts.runner.healthOf(this)
    const isNews = found?.status === 'down' && published.health.status !== 'down'
    // These failures came before the node noticed that it is cut off.
    if (isNews && !callsLoopback && this.#parts.blindness.explains(found.reason)) this.#stopCalls()
    const own = this.#check(stored, published.health)
    this.#askedAtMs = published.checker === 'asked' ? (this.#askedAtMs ?? nowMs) : undefined
    const silentAtMs = (this.#askedAtMs ?? Infinity) + answerWithinMs(checks)
    const second = nowMs >= silentAtMs ? 'silent' : 'present'
    if (silentAtMs > nowMs) this.#due(silentAtMs)
    return verdictOfFirst(published, own, hasSecond ? second : 'none')
  }

  #reported(
    stored: StoredDefinition,
    record: InstanceRecord,
    nowMs: number,
  ): readonly CheckState[] {
    if (!stored.definition.reported) return []
    const { instances, nodes, disturbedAtMs } = this.#parts
    const { renewedAtMs, isHome } = instances.persistent.renewalsOf(this.key)
    this.#silence ??= new Silence()
    const { states, leftMs } = this.#silence.judge(reportedIn(record, stored.definition), {
      nowMs: instances.persistent.nowMs(),
      renewedAtMs,
      disturbedAtMs: disturbedAtMs(),
      wasDeaf: !isHome || nodes.isCutOff,
      hasPeers: nodes.live.length > 1,
    })
    this.#due(nowMs + leftMs)
    return states
  }

  #removeIfDown(stored: StoredDefinition, { health, reported = [] }: Verdict, nowMs: number): void {
    const { removeAfterDownMs } = stored.definition
    if (removeAfterDownMs === undefined) return
    const own = this.#parts.runner.healthOf(this)
    const isDown =
      (own?.status === 'down' && health.status === 'down' && !this.isRefused) ||
      (statusOf(reported).status === 'down' && !this.#parts.nodes.isCutOff)
    this.#downAtMs = isDown ? (this.#downAtMs ?? nowMs) : undefined
    const removalAtMs = (this.#downAtMs ?? Infinity) + removeAfterDownMs
    if (nowMs >= removalAtMs) this.#write(() => this.#removeForFailure(stored))
    else this.#due(removalAtMs)
  }

  #keep(stored: StoredDefinition, verdict: Verdict, nowMs: number): void {
    const { instances, definitions } = this.#parts
    this.#removeIfDown(stored, verdict, nowMs)
    const { instance, unsaved } = publish(this.#parts, stored, verdict)
    instances.persistent.renew(this.key)
    this.#due(nowMs + instance.record.content.ttlMs / 3)
    if (unsaved) this.#write(() => definitions.edit(stored, unsaved))
  }

  /** One failure confirms those of the first node. */
  #confirm(stored: StoredDefinition, published: Verdict): void {
    const isConfirmed = published.checker === 'second' && published.health.status === 'down'
    let own = this.#check(stored, isConfirmed ? published.health : UNCHECKED)
    const confirmed = confirming(own)
    if (confirmed) {
      this.#stopChecks()
      own = this.#check(stored, confirmed)
    }
    publish(this.#parts, stored, verdictOfSecond(published, own, this.#parts.instances.place.node))
  }

  /** Returns the health that this node has found. `from`: the health until it has results. */
  #check(stored: StoredDefinition, from: Health): Health {
    const { runner, rule } = this.#parts
    if (this.#running !== stored) {
      const { checks = [], addresses } = stored.definition
      const planned = checks.map((check) => planCheck(check, addresses[0]))
      const refusal = (address: string, port: number): string | undefined => {
        const why = refusalOf(rule(), stored.definition, { address, port })
        this.isRefused = why !== undefined
        return why
      }
      runner.set(this, planned, { from, refusal, hasParts: checks[0]?.key !== undefined })
      this.#running = stored
    }
    return runner.healthOf(this) ?? from
  }

  #stopChecks(): void {
    this.#stopCalls()
    this.#stopTimes()
  }

  #stopTimes(): void {
    this.#silence = undefined
    this.#downAtMs = undefined
  }

  #stopCalls(): void {
    this.#parts.runner.delete(this)
    this.#running = undefined
    this.#askedAtMs = undefined
    this.isRefused = false
  }

  async #removeForFailure({ revision, definition }: StoredDefinition): Promise<void> {
    const { definitions, log } = this.#parts
    await definitions.remove(this.key, revision)
    if (definitions.get(this.key)) return
    const { removeAfterDownMs } = definition
    log.info({ ...this.key, removeAfterDownMs }, 'removed a persistent instance that stayed down')
  }

  /** Starts a write to the catalog, unless one is on its way. A later review repeats it if needed. */
  #write(write: () => Promise<void>): void {
    this.#due(this.#parts.clock.monotonicMs() + RETRY_MS)
    if (this.#isWriting) return
    this.#isWriting = true
    void write()
      .catch((error: unknown) => {
        this.#failed(error)
      })
      .finally(() => {
        this.#isWriting = false
      })
  }

  #failed(error: unknown): void {
    if (!(error instanceof RegistryError)) throw error
    const { failureLog, clock } = this.#parts
    const { code, message: reason } = error
    const { env, service } = this.key
    failureLog.warn({ env, service, code, reason }, 'failed to update a persistent instance')
    this.#due(clock.monotonicMs() + RETRY_MS)
  }

  #due(atMs: number): void {
    this.dueAtMs = Math.min(this.dueAtMs, atMs)
  }
}

function answerWithinMs(checks: NonNullable<Definition['checks']>): number {
  const { timeoutMs: defaultMs } = CHECK_DEFAULTS
  return ANSWER_MS + Math.max(...checks.map(({ timeoutMs = defaultMs }) => timeoutMs))
}
