/**
 * Waits for a condition in real time, for tests with real processes and sockets.
 *
 * @module
 */

export interface UntilOptions {
  /** Default: `TEST_WAIT_MS` or 100 s, which detects a hang. A busy machine may take ten times as long as an idle one. */
  readonly withinMs?: number
  /**
   * Default: 25 ms, and up to 250 ms in a long wait, whose requests would slow other tests. After a
   * slow attempt, such as one that starts a process, the pause is up to a second.
   */
  readonly everyMs?: number
}

/** Polls `ask` until it returns a value. Fails with `what` and the last error. */
export async function until<T>(
  what: string,
  ask: () => T | undefined | Promise<T | undefined>,
  { withinMs = Number(process.env['TEST_WAIT_MS'] ?? 100_000), everyMs }: UntilOptions = {},
): Promise<T> {
  const startedMs = performance.now()
  let problem: unknown
  for (;;) {
    const askedMs = performance.now()
    try {
      const answer = await ask()
      if (answer !== undefined) return answer
      problem = undefined
    } catch (error) {
      problem = error
    }
    const waitedMs = performance.now() - startedMs
    if (waitedMs > withinMs) {
      throw new Error(`Timed out after ${withinMs} ms, waiting until ${what}.`, { cause: problem })
    }
    const restMs = Math.min(1_000, 2 * (performance.now() - askedMs), waitedMs / 2)
    await new Promise((resolve) => {
      setTimeout(resolve, everyMs ?? Math.max(25, Math.min(250, waitedMs / 10), restMs))
    })
  }
}
