/**
 * The recorded attempts of each step, which let an interrupted release resume.
 *
 * @module
 */

import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'

/** One complete run of a step. An interrupted run is not recorded. */
export interface Attempt {
  readonly step: string
  /** Of the files at the start of the attempt. */
  readonly fingerprint: string
  readonly isPassed: boolean
  readonly durationMs: number
  /** The number of tests, or why the step has failed. */
  readonly remark: string
  /** The path of the file with its output. */
  readonly log: string
}

/** `outdated`: the step has run, but files that it depends on have changed since. */
export type Standing =
  | { readonly kind: 'not run' | 'outdated' }
  | {
      readonly kind: 'passed' | 'failed'
      readonly attempt: Attempt
      /** Earlier attempts with the same files that have failed. A step that passes after them is flaky. */
      readonly earlierFailures: number
    }

export class Results {
  readonly #file: string
  readonly #attempts: Attempt[]

  private constructor(file: string, attempts: Attempt[]) {
    this.#file = file
    this.#attempts = attempts
  }

  /** The file has one attempt in each line, and may be missing. */
  static open(file: string): Results {
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
    return new Results(file, lines.flatMap(attemptsIn))
  }

  add(attempt: Attempt): void {
    this.#attempts.push(attempt)
    mkdirSync(dirname(this.#file), { recursive: true })
    // The leading line end separates this line from one that a crash has cut short.
    appendFileSync(this.#file, `\n${JSON.stringify(attempt)}`)
  }

  standingOf(step: string, fingerprint: string): Standing {
    const ofStep = this.#attempts.filter((attempt) => attempt.step === step)
    const valid = ofStep.filter((attempt) => attempt.fingerprint === fingerprint)
    const attempt = valid.pop()
    if (!attempt) return { kind: ofStep.length > 0 ? 'outdated' : 'not run' }
    const earlierFailures = valid.filter(({ isPassed }) => !isPassed).length
    return { kind: attempt.isPassed ? 'passed' : 'failed', attempt, earlierFailures }
  }
}

function attemptsIn(line: string): Attempt[] {
  try {
    return [JSON.parse(line) as Attempt]
  } catch {
    return [] // The line is empty or cut short, so its step runs again.
  }
}
