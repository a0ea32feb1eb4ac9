/** Runs asynchronous tasks one after the other, in the order of the calls. */
export class Serial {
  #last: Promise<unknown> = Promise.resolve()

  /**
   * Starts `task` when all earlier tasks have finished. If the task fails, only this call rejects.
   */
  async run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#last.then(task)
    this.#last = result.catch(() => {})
    return await result
  }

  /** Resolves when the tasks so far have ended. */
  async idle(): Promise<void> {
    await this.#last
  }
}
