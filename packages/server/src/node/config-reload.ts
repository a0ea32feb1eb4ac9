/**
 * Reloads the configuration. A reload applies the log level, and reports the other changed options
 * as needing a restart.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { LinkedSignal, untilAborted, type Actor, type Reloads } from '@rollcall/runtime'
import { changedOptions, type LoadedConfig } from '../config/index.ts'
import type { NodeLog } from '../telemetry/index.ts'

export interface ConfigReloadOptions {
  /** The configuration with which the node runs. */
  readonly running: LoadedConfig
  /** Reads all sources again. Throws a `RegistryError`. */
  readonly load: () => LoadedConfig
  readonly reloads: Reloads | undefined
  readonly log: NodeLog
}

export class ConfigReload implements Actor {
  /** Why the last reload could not use the file. */
  problem: string | undefined
  /** The changed options that take effect only after a restart. */
  pending: readonly string[] = []
  readonly #options: ConfigReloadOptions

  constructor(options: ConfigReloadOptions) {
    this.#options = options
  }

  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      using waiting = new LinkedSignal(signal, this.#options.reloads?.next)
      await untilAborted(waiting.signal)
      if (signal.aborted) return
      this.#reload()
    }
  }

  #reload(): void {
    const { running, load, log } = this.#options
    let loaded: LoadedConfig
    try {
      loaded = load()
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      this.problem = error.message
      const facts = { what: 'the configuration file', reason: error.message }
      log.warn(facts, 'cannot use a changed file; keeping the last good one')
      return
    }
    const { logLevel } = loaded.config
    this.problem = undefined
    this.pending = changedOptions(running, loaded).filter((key) => key !== 'logLevel')
    log.setLevel(logLevel)
    log.info({ logLevel }, 'reloaded')
    if (this.pending.length > 0)
      log.warn({ options: this.pending }, 'changed options need a restart')
  }
}
