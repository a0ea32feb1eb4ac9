/**
 * What a mirror prints: each change on stdout, and each problem once on stderr.
 *
 * @module
 */

import type { Io } from '../context.ts'
import { jsonLine, plainText } from '../output.ts'
import type { Step } from './planner.ts'

export class Report {
  readonly #io: Pick<Io, 'out' | 'err'>
  readonly #json: boolean
  /** The conditions that hold now. */
  readonly #problems = new Set<string>()

  constructor(io: Pick<Io, 'out' | 'err'>, { json }: { json: boolean }) {
    this.#io = io
    this.#json = json
  }

  step({ action, copy: { service, id, status } }: Step, side: string): void {
    if (action === 'renew') return
    const state = action === 'remove' ? '' : ` ${status}`
    const line = oneLine(`${side}: ${action} ${service} ${id}${state}`)
    this.#io.out(this.#json ? jsonLine({ side, action, service, id, status }) : line)
  }

  refusal({ action, copy }: Step, side: string, reason: string): void {
    this.#say('warn', `${side} refuses to ${action} "${copy.id}" of "${copy.service}": ${reason}`)
  }

  /** `failure` is undefined if the side has answered. */
  reads(side: string, failure: string | undefined): void {
    const begin = failure && `Cannot read ${side}; the copies of its instances stay. ${failure}`
    this.#condition(`${side} can be read again.`, begin)
  }

  writes(side: string, failure: string | undefined): void {
    const begin = failure && `Cannot write to ${side}. ${failure}`
    this.#condition(`${side} accepts writes again.`, begin)
  }

  doubts(side: string, doubt: string | undefined): void {
    const begin = doubt && `Keeping the copies of instances that ${side} does not list. ${doubt}`
    this.#condition(`The copies follow the list of ${side} again.`, begin)
  }

  note(sentence: string): void {
    this.#say('info', sentence)
  }

  /** Prints `begin` when the condition starts to hold, and `end` when it stops. */
  #condition(end: string, begin: string | undefined): void {
    if (begin === undefined) {
      if (this.#problems.delete(end)) this.note(end)
    } else if (!this.#problems.has(end)) {
      this.#problems.add(end)
      this.#say('warn', begin)
    }
  }

  #say(level: 'info' | 'warn', message: string): void {
    this.#io.err(this.#json ? jsonLine({ level, message }) : oneLine(message))
  }
}

function oneLine(text: string): string {
  return plainText(text).replaceAll('\n', ' ')
}
