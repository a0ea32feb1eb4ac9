/**
 * What this node does for one persistent instance. A review collects the facts, derives the state
 * (`duty-state.ts`) and performs its step. So the next review corrects whatever could not be written.
 *
 * @module
 */

import { UNCHECKED } from '@rollcall/checks'
import { failureFacts } from '@rollcall/protocol'
import type { ClockAndLog, Logger } from '@rollcall/runtime'
import type { Catalog, StoredDefinition } from '../../catalog/index.ts'
import {
  cancelledRevision,
  instanceKeyText,
  type InstanceKey,
  type InstanceRecord,
} from '../../instances/index.ts'
import { rankFor } from '../calls/calling-nodes.ts'
import {
  dutyState,
  ranksFirst,
  type RankedDefinition,
  type DutyFacts,
  type DutyState,
  type First,
  type Second,
} from './duty-state.ts'
import { FirstNode, type FirstNodeParts } from './first-node.ts'
import { OwnChecks, type OwnChecksParts } from './own-checks.ts'
import { publish, type PublishParts } from './publish.ts'
import { asConfirmedDown, verdictOfSecond } from './verdict.ts'

export interface DutyParts extends OwnChecksParts, FirstNodeParts, PublishParts, ClockAndLog {
  readonly catalog: Pick<Catalog, 'readNow'>
  /** The log for failures that many instances may have at once. It suppresses repeated messages. */
  readonly failureLog: Logger
}

/** The node that changes a definition also writes the record. Other nodes wait this long for it. */
const SETTLE_MS = 1_000
const RETRY_MS = 3_000
const RENEWALS_PER_TTL = 3

/** In these states the checks and the timers of the first node go on. All other states stop them. */
const CHECKING: ReadonlySet<DutyState['kind']> = new Set(['first', 'second', 'settling', 'standby'])

export class Duty {
  readonly key: InstanceKey
  readonly checks: OwnChecks
  /** The monotonic time of the next review, unless a change triggers an earlier review. */
  dueAtMs = Infinity
  /** Whether this node ranked first at the last review. */
  isFirst = false
  readonly #parts: DutyParts
  /** Exists from the state `first` until the checks stop. */
  #firstNode: FirstNode | undefined
  #settlesAtMs = 0
  /**
   * The last cancelled revision. It is remembered here because the tombstone may expire before the
   * definition can be deleted.
   */
  #cancelledRevision = 0
  #isWriting = false

  constructor(key: InstanceKey, parts: DutyParts) {
    this.key = key
    this.checks = new OwnChecks(key, parts)
    this.#parts = parts
  }

  /**
   * Starts the wait for the record that belongs to a new definition. Call it when the definition
   * has changed.
   */
  startSettling(): void {
    this.#settlesAtMs = this.#parts.clock.monotonicMs() + SETTLE_MS
  }

  /**
   * Derives the state and performs its step. Returns false if there is nothing left to do until one
   * of the planes changes again.
   */
  review(): boolean {
    const nowMs = this.#parts.clock.monotonicMs()
    const facts = this.#facts(nowMs)
    const state = dutyState(facts)
    this.isFirst = ranksFirst(state)
    this.dueAtMs = Infinity
    if (!CHECKING.has(state.kind)) this.#stop()
    try {
      this.#step(state, facts.record, nowMs)
    } catch (error) {
      this.#failed(error)
    }
    return state.kind !== 'gone'
  }

  #facts(nowMs: number): DutyFacts {
    const { instances, definitions, catalog, nodes } = this.#parts
    const stored = definitions.get(this.key)
    const record = instances.persistent.recordOf(this.key)
    this.#cancelledRevision = cancelledRevision(record) ?? this.#cancelledRevision
    return {
      node: instances.place.node,
      defined: stored && this.#ranked(stored),
      record,
      viewRevision: catalog.readNow()?.revision,
      cancelledRevision: this.#cancelledRevision,
      isAlone: nodes.live.length === 1,
      isSettled: nowMs >= this.#settlesAtMs,
    }
  }

  /**
   * Ranks the nodes for this instance. Only nodes on the registering machine can check its loopback
   * address. If no such node is live, all nodes are ranked, so that some node still renews the
   * record.
   */
  #ranked(stored: StoredDefinition): RankedDefinition {
    const { callsLoopback, origin } = stored.definition
    const { live } = this.#parts.nodes
    const able = callsLoopback ? live.filter(({ machine }) => machine === origin?.machine) : live
    const canCheck = able.length > 0
    return { stored, ranks: rankFor(instanceKeyText(this.key), canCheck ? able : live), canCheck }
  }

  #step(state: DutyState, record: InstanceRecord, nowMs: number): void {
    const { instances, definitions } = this.#parts
    switch (state.kind) {
      case 'gone':
      case 'idle':
      case 'standby':
        break
      case 'viewless':
        if (state.renews) instances.persistent.renew(this.key)
        this.#reviewBy(nowMs + state.ttlMs / RENEWALS_PER_TTL)
        break
      case 'orphaned':
        if (state.isCertain) instances.cancel(this.key)
        else this.#reviewBy(nowMs)
        break
      case 'cancelled':
        if (state.isFirst) this.#write(() => definitions.remove(this.key, state.revision))
        break
      case 'settling':
        if (state.renews) instances.persistent.renew(this.key)
        this.#reviewBy(nowMs)
        break
      case 'first':
        this.#actAsFirst(state, record, nowMs)
        break
      case 'second':
        this.#actAsSecond(state)
        break
    }
  }

  #actAsFirst(state: First, record: InstanceRecord, nowMs: number): void {
    const { instances, definitions } = this.#parts
    const { stored } = state
    this.#firstNode ??= new FirstNode(this.checks, this.#parts)
    const { verdict, isRemovalDue, dueAtMs } = this.#firstNode.evaluate(state, record, nowMs)
    this.#reviewBy(dueAtMs)
    if (isRemovalDue) this.#write(() => this.#removeForFailure(stored))
    const { instance, unsaved } = publish(this.#parts, stored, verdict)
    instances.persistent.renew(this.key)
    this.#reviewBy(nowMs + instance.record.content.ttlMs / RENEWALS_PER_TTL)
    if (unsaved) this.#write(() => definitions.edit(stored, unsaved))
  }

  /**
   * Runs the checks as the second node. They have already reached their failure threshold on the
   * first node, so a single failure here confirms the result.
   */
  #actAsSecond({ stored, published }: Second): void {
    const isConfirmed = published.checker === 'second' && published.health.status === 'down'
    let own = this.checks.run(stored, isConfirmed ? published.health : UNCHECKED)
    const confirmed = asConfirmedDown(own)
    if (confirmed) {
      // Restart the checks in the state `down`, so that a recovery needs as many passes as after
      // any other failure.
      this.#stop()
      own = this.checks.run(stored, confirmed)
    }
    publish(this.#parts, stored, verdictOfSecond(published, own, this.#parts.instances.place.node))
  }

  #stop(): void {
    this.checks.stop()
    this.#firstNode = undefined
  }

  async #removeForFailure({ revision, definition }: StoredDefinition): Promise<void> {
    const { definitions, log } = this.#parts
    await definitions.remove(this.key, revision)
    if (definitions.get(this.key)) return
    const { removeAfterDownMs } = definition
    log.info({ ...this.key, removeAfterDownMs }, 'removed a persistent instance that stayed down')
  }

  /**
   * Starts a write to the catalog, unless a write is in progress. A later review retries it if
   * needed.
   */
  #write(write: () => Promise<void>): void {
    this.#reviewBy(this.#parts.clock.monotonicMs() + RETRY_MS)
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
    const { failureLog, clock } = this.#parts
    const { env, service } = this.key
    failureLog.warn(
      { env, service, ...failureFacts(error) },
      'failed to update a persistent instance',
    )
    this.#reviewBy(clock.monotonicMs() + RETRY_MS)
  }

  #reviewBy(atMs: number): void {
    this.dueAtMs = Math.min(this.dueAtMs, atMs)
  }
}
