/**
 * Finds the reason why etcd exited in its log.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'
import { REPAIR } from './version-step.ts'

const FATAL: ReadonlySet<unknown> = new Set(['fatal', 'panic'])
const REMOVED = 'the member has been permanently removed from the cluster'
const NO_VOTERS = 'removed all voters'
const FULL = /no space left on device|disk quota exceeded/
const CRASH = /^(?:panic|fatal error): (.+)/
/** Remedies for the failures that a version change can cause, by the failure's text. */
const WAYS_OUT: readonly (readonly [RegExp, string])[] = [
  [/too many learner members/, `before etcd 3.6, ${REPAIR}`],
  [
    /^not implemented$/,
    'etcd 3.4 exits with this error after a member has run 3.6; run etcd 3.5 on all nodes',
  ],
  [/^invalid downgrade/, 'use the release of etcd that the other members run'],
]

interface Problem {
  readonly isFatal: boolean
  readonly text: string
}

export class ExitReason {
  #problem: Problem | undefined
  #isRemoved = false
  #isDiskFull = false

  /**
   * Whether the cluster has removed the member. The exit code does not show this, because etcd 3.6
   * exits with 0 or 1 in that case.
   */
  get isRemoved(): boolean {
    return this.#isRemoved
  }

  /** Whether the log removes the last voter. etcd crashes at that entry, again at each start. */
  get hasNoVoters(): boolean {
    return this.#problem?.text === NO_VOTERS
  }

  /** Whether a write has failed because the disk was full. The fatal line may name only its effect. */
  get isDiskFull(): boolean {
    return this.#isDiskFull
  }

  /**
   * The last fatal log line, or otherwise the last line with an error. Includes the remedy, if one
   * is known.
   */
  get reason(): string | undefined {
    if (!this.#problem) return undefined
    const { isFatal, text } = this.#problem
    const way = WAYS_OUT.find(([pattern]) => isFatal && pattern.test(text))?.[1]
    return way === undefined ? text : `${text} (${way})`
  }

  add(line: string): void {
    const problem = problemIn(line)
    this.#isDiskFull ||= FULL.test(problem?.text ?? '')
    this.#isRemoved ||= problem?.text === REMOVED
    if (problem && (problem.isFatal || this.#problem?.isFatal !== true)) this.#problem = problem
  }
}

function problemIn(line: string): Problem | undefined {
  const crash = CRASH.exec(line)?.[1]
  if (crash !== undefined) return { isFatal: true, text: crash }
  const { level, msg, error } = Object(tryJson(line)) as Readonly<Record<string, unknown>>
  const isFatal = FATAL.has(level)
  if (typeof error === 'string') return { isFatal, text: error }
  return isFatal && typeof msg === 'string' ? { isFatal, text: msg } : undefined
}
