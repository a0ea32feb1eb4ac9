/**
 * A worker of Vitest that stays alive between runs, with its modules loaded. A new worker needs
 * seconds to load the server, and most mutants die in a test of some milliseconds. This is why
 * Stryker's own runner, which starts a worker for each mutant, is not used.
 *
 * @module
 */

import { fork, type ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import type { PoolOptions, PoolRunnerInitializer, PoolWorker } from 'vitest/node'

export class KeptWorker implements PoolRunnerInitializer {
  readonly name = 'kept'
  #child: ChildProcess | undefined

  constructor() {
    // A worker in an endless loop would not notice that this process has ended.
    process.once('exit', () => this.kill())
  }

  /** Vitest calls this without its object. */
  readonly createPoolWorker = ({ distPath, env, execArgv }: PoolOptions): PoolWorker => {
    const isNew = this.#child?.connected !== true
    if (this.#child === undefined || isNew) {
      const options = { env, execArgv, silent: true, serialization: 'advanced' } as const
      this.#child = fork(join(distPath, 'workers/forks.js'), options)
      this.#child.stdout?.resume()
      this.#child.stderr?.resume()
    }
    const child = this.#child
    child.removeAllListeners()
    const answer = (type: 'started' | 'stopped'): boolean =>
      child.emit('message', { type, __vitest_worker_response__: true })
    return {
      name: this.name,
      cacheFs: true,
      on: (event, listener) => void child.on(event, listener),
      off: (event, listener) => void child.off(event, listener),
      send: (message) => {
        // The process gets only the first start, and no stop.
        if (message.type === 'stop') answer('stopped')
        else if (message.type === 'start' && !isNew) answer('started')
        else child.send(message, () => {})
      },
      deserialize: (data) => data,
      start: async () => {},
      stop: async () => {},
    }
  }

  /** Ends the process. The next run starts another. */
  kill(): void {
    this.#child?.kill('SIGKILL')
    this.#child = undefined
  }
}
