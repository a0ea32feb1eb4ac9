/**
 * Finds out whether the member of this node is part of a working catalog, and if not, whether the
 * other members work without it. See `DESIGN.md`.
 *
 * @module
 */

import { untilAborted, withoutRepeats, type Actor, type ClockAndLog } from '@rollcall/runtime'
import { WITHOUT_MAJORITY } from './recovery.ts'

const READ_EVERY_MS = 1_000
const RETRY_AFTER_MS = 250
/**
 * How long no member may answer before the majority counts as lost. It is longer than an election,
 * and longer than the first connection to another node on a busy machine.
 */
const LOST_AFTER_MS = 10_000

/**
 * The state of this node's member:
 *
 * - `joined`: the member has a vote and all committed writes.
 * - `absent`: the member has not joined, but the other members may have a majority.
 * - `no_majority`: no member that this node reaches has a majority.
 */
export type JoinState = 'joined' | 'absent' | 'no_majority'

export interface JoinWatchOptions extends ClockAndLog {
  /** Whether the member of this node answers a linearizable read, which a learner never does. */
  readonly readsOwn: () => Promise<boolean>
  /** Whether the member of another node answers such a read. */
  readonly readsOthers: () => Promise<boolean>
  /** Whether another node reports a leader. */
  readonly isLeaderReported: () => boolean
  /** Whether the other nodes show that this node is expected to join. See `expected-member.ts`. */
  readonly isExpected: () => Promise<boolean>
}

export class JoinWatch implements Actor {
  readonly #options: JoinWatchOptions
  #state: JoinState = 'absent'
  #hasJoined = false

  constructor(options: JoinWatchOptions) {
    this.#options = options
  }

  get state(): JoinState {
    return this.#state
  }

  /** Whether the member has been joined at any time since the node started. */
  get hasJoined(): boolean {
    return this.#hasJoined
  }

  async run(signal: AbortSignal): Promise<void> {
    // Do not wait for `#watch` on a stop, because a read without a majority takes seconds.
    await Promise.race([this.#watch(signal), untilAborted(signal)])
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { isLeaderReported, isExpected, clock } = this.#options
    const log = withoutRepeats(this.#options.log, clock)
    // A node that has just started must not mistake its own slowness for a loss of the majority.
    let lostAtMs = clock.monotonicMs() + LOST_AFTER_MS
    do {
      const answered = await this.#read()
      this.#hasJoined ||= answered === 'joined'
      if (answered !== undefined || isLeaderReported())
        lostAtMs = clock.monotonicMs() + LOST_AFTER_MS
      let isLost = this.#state !== 'absent'
      if (!isLost && clock.monotonicMs() >= lostAtMs) {
        isLost = this.#hasJoined || !(await isExpected())
        if (!isLost)
          log.info({}, 'this node fails the probe of a rollout until its member has joined')
        lostAtMs = clock.monotonicMs() + LOST_AFTER_MS
      }
      this.#state = answered ?? (isLost ? 'no_majority' : 'absent')
    } while (await clock.sleep(this.#state === 'joined' ? READ_EVERY_MS : RETRY_AFTER_MS, signal))
  }

  /** Returns undefined if no member answers. */
  async #read(): Promise<JoinState | undefined> {
    const { readsOwn, readsOthers } = this.#options
    if (await readsOwn()) return 'joined'
    if (!(await readsOthers())) return undefined
    // An election may have ended between the two reads.
    return (await readsOwn()) ? 'joined' : 'absent'
  }
}

export const NOT_JOINED =
  'The member of this node has not joined the other members yet. If this lasts, check that the raft ports are open, and run "rollcall doctor".'
const FOUNDING = 'The nodes are creating their catalog; try again in a few seconds.'
const NO_ANSWER =
  'No majority of the members of the catalog has answered yet; try again in a few seconds. If this lasts, check that the raft ports are open, and run "rollcall doctor".'
const NO_MAJORITY = `This node cannot reach a majority of the members of the catalog. ${WITHOUT_MAJORITY}`

export interface ObstacleFacts {
  /** The member of this node; undefined without `--raft`. */
  readonly own: { readonly problem: string | undefined } | undefined
  readonly tunnelProblem: string | undefined
  /** Whether the node has ever joined a cluster. */
  readonly hasCluster: boolean
  /** The ids of the nodes with a vote. */
  readonly voters: readonly string[]
  /** The ids of the running nodes whose members work or may still start. */
  readonly running: readonly string[]
  /**
   * Whether the loss of the majority seems lasting. False while the node starts or stops, because
   * the other nodes may be doing the same.
   */
  readonly isLasting: boolean
}

/**
 * Explains why a node cannot reach its catalog. A recovery loses writes and releases all locks, so
 * the advice to recover needs evidence, and a request that timed out is not evidence.
 */
export function obstacleOf(facts: ObstacleFacts): string {
  const { own, tunnelProblem, hasCluster } = facts
  if (own) return own.problem ?? (hasCluster ? withoutMajority(facts) : FOUNDING)
  const details = tunnelProblem === undefined ? '' : ` (${tunnelProblem})`
  const remedy = hasCluster
    ? withoutMajority(facts)
    : 'Start the nodes with --raft, or correct --join.'
  return `No other node connects this one to the catalog${details}. ${remedy}`
}

function withoutMajority({ voters, running, isLasting }: ObstacleFacts): string {
  const count = voters.filter((id) => running.includes(id)).length
  return isLasting && count <= voters.length / 2 ? NO_MAJORITY : NO_ANSWER
}
