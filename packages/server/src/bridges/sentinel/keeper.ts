/**
 * Writes the machines to the catalog, which remembers those that the instance plane forgets.
 *
 * Each review compares the current states. So the next one corrects whatever could not be written.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { chunksOf, withoutRepeats, type Clock, type Logger } from '@rollcall/runtime'
import type { SentinelMachines } from '../../catalog/index.ts'
import type { InstancePlane } from '../../instances/index.ts'
import { SENTINEL_ENV } from './machine.ts'
import { review, type RecordChange, type ReviewOptions } from './review.ts'

export interface KeeperOptions {
  readonly instances: Pick<InstancePlane, 'snapshot'>
  readonly stored: Pick<SentinelMachines, 'apps' | 'put'>
  readonly clock: Clock
  readonly log: Logger
}

/** Commits that are sent together share a write to the disk. */
const AT_ONCE = 32

export class MachineKeeper {
  readonly #options: KeeperOptions
  readonly #log: Logger

  constructor(options: KeeperOptions) {
    this.#options = options
    this.#log = withoutRepeats(options.log, options.clock)
  }

  /** Reviews these applications, and yields to other work between them. Rejects only for bugs. */
  async review(
    apps: readonly string[],
    options: () => ReviewOptions,
    signal: AbortSignal,
  ): Promise<void> {
    const { instances, stored, clock } = this.#options
    for (const app of apps) {
      const { own: shown } = instances.snapshot({ env: SENTINEL_ENV, service: app })
      const changes = review(shown, stored.apps.get(app) ?? new Map(), options())
      if (!(await this.#write(app, changes)) || !(await clock.sleep(0, signal))) return
    }
  }

  /** Returns false if the catalog is not writable. */
  async #write(app: string, changes: readonly RecordChange[]): Promise<boolean> {
    const { stored } = this.#options
    try {
      for (const some of chunksOf(changes, AT_ONCE)) {
        await Promise.all(
          some.map(({ id, record, ifRevision }) => stored.put({ app, id }, record, ifRevision)),
        )
      }
      return true
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      const { code, message: reason } = error
      this.#log.warn(
        { code, reason },
        'failed to write the machines of Sentinel clients; the next review tries again',
      )
      return false
    }
  }
}
