import { Serial } from './serial.ts'

/**
 * Runs a task for many callers, one run at a time.
 *
 * A run that has already begun may have missed what a new caller has changed. So all callers that
 * arrive meanwhile share the next run.
 */
export class SharedRun {
  readonly #task: () => Promise<void>
  readonly #runs = new Serial()
  #next: Promise<void> | undefined

  constructor(task: () => Promise<void>) {
    this.#task = task
  }

  /** Settles with a run that begins after this call. A failed run does not affect later runs. */
  request(): Promise<void> {
    this.#next ??= this.#runs.run(() => {
      this.#next = undefined
      return this.#task()
    })
    return this.#next
  }

  /** Resolves when all runs that were requested so far have ended. */
  idle(): Promise<void> {
    return this.#runs.idle()
  }
}
