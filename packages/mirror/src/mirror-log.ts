/**
 * What a mirror prints: each change on stdout, and each problem once on stderr.
 *
 * @module
 */

import type { CopyStep } from './planner.ts'
import type { SideReading } from './side.ts'

/**
 * Limits the notices that are printed once. Metadata keys may contain a time or an id, so the
 * number of different notices is unbounded.
 */
const NOTICES_MAX = 1_000

export interface StepFailure {
  readonly step: CopyStep
  readonly reason: string
}

/** Prints either `facts` for programs or `text` for people. Both may contain control characters. */
export interface MirrorOutput {
  readonly out: (facts: object, text: string) => void
  readonly err: (facts: object, text: string) => void
}

export class MirrorLog {
  readonly #output: MirrorOutput
  /**
   * The current problems. The key is the message to print when a problem ends, and the value
   * describes the problem.
   */
  readonly #problems = new Map<string, string>()
  readonly #notices = new Set<string>()
  /** For each side, the services that could not be read in the last reading. */
  readonly #unreadable = new Map<string, ReadonlySet<string>>()

  constructor(output: MirrorOutput) {
    this.#output = output
  }

  /** The oldest problem that keeps copies from following their originals; undefined without one. */
  get problem(): string | undefined {
    return this.#problems.values().next().value
  }

  step({ action, copy: { service, id, status, renamed, notice } }: CopyStep, side: string): void {
    if (action === 'renew') return
    for (const [key, name] of action === 'remove' ? [] : (renamed ?? [])) {
      this.once(`In ${side}, the key ${JSON.stringify(key)} of metadata becomes "${name}".`)
    }
    if (notice !== undefined && action !== 'remove') this.once(notice)
    const state = action === 'remove' ? '' : ` ${status}`
    const line = `${side}: ${action} ${service} ${id}${state}`
    this.#output.out({ side, action, service, id, status }, line)
  }

  refusal(step: CopyStep, side: string, reason: string): void {
    this.#say('warn', `${side} refuses to ${wordsOf(step)}: ${reason}`)
  }

  /**
   * Reports when reads of a side start or stop failing. `failure` is undefined if the side has
   * answered.
   */
  reads(side: string, failure: string | undefined): void {
    const begin = failure && `Cannot read ${side}; the copies of its instances stay. ${failure}`
    this.#condition(`${side} can be read again.`, begin)
  }

  /** Names the services that a reading lacks, unless the previous one lacked them too. */
  gaps(side: string, { unreadable, postponed }: SideReading): void {
    const before = this.#unreadable.get(side)
    this.#unreadable.set(side, new Set(unreadable?.keys()))
    for (const [service, reason] of unreadable ?? []) {
      if (before?.has(service)) continue
      const name = JSON.stringify(service)
      this.#say('warn', `Skipping the service ${name} while ${side} fails to list it. ${reason}`)
    }
    if (postponed?.size) {
      this.once(
        `${side} is slow or limits the rate of requests. Its services are read in turns, so their copies follow later.`,
      )
    }
  }

  writes(side: string, failure: StepFailure | undefined): void {
    const begin =
      failure && `Cannot write to ${side}, to ${wordsOf(failure.step)}. ${failure.reason}`
    this.#condition(writesResumed(side), begin)
  }

  /** No write to the side is due, so an earlier failure no longer matters. */
  hasNoWrites(side: string): void {
    this.#problems.delete(writesResumed(side))
  }

  doubts(side: string, doubt: string | undefined): void {
    const begin = doubt && `Keeping the copies of instances that ${side} does not list. ${doubt}`
    this.#condition(`The copies follow the list of ${side} again.`, begin)
  }

  disagrees(side: string, disagreement: string | undefined): void {
    const begin =
      disagreement &&
      `The servers of ${side} list different copies. ${disagreement} Check that they form one cluster and reach each other.`
    this.#condition(`The servers of ${side} no longer list different copies.`, begin)
  }

  note(sentence: string): void {
    this.#say('info', sentence)
  }

  once(message: string): void {
    if (this.#notices.has(message) || this.#notices.size >= NOTICES_MAX) return
    this.#notices.add(message)
    this.#say('warn', message)
  }

  /** Prints `begin` when the condition starts to hold, and `end` when it stops. */
  #condition(end: string, begin: string | undefined): void {
    if (begin === undefined) {
      if (this.#problems.delete(end)) this.note(end)
      return
    }
    if (!this.#problems.has(end)) this.#say('warn', begin)
    this.#problems.set(end, begin)
  }

  #say(level: 'info' | 'warn', message: string): void {
    this.#output.err({ level, message }, message)
  }
}

function writesResumed(side: string): string {
  return `${side} accepts writes again.`
}

function wordsOf({ action, copy }: CopyStep): string {
  return `${action} "${copy.id}" of ${JSON.stringify(copy.service)}`
}
