import { planCheck, type CheckRunner, type Health } from '@rollcall/checks'
import type { StoredDefinition } from '../../catalog/index.ts'
import type { InstanceKey } from '../../instances/index.ts'
import type { CallRule } from '../../security/index.ts'
import { callRefusal } from './define.ts'

export interface OwnChecksParts {
  readonly runner: CheckRunner<OwnChecks>
  readonly rule: () => CallRule
}

/** The checks that this node calls for one instance, as its first or second node. */
export class OwnChecks {
  readonly key: InstanceKey
  /**
   * Whether the call rule refused the last address. If so, a failure says nothing about the target.
   */
  isRefused = false
  readonly #parts: OwnChecksParts
  #running: StoredDefinition | undefined

  constructor(key: InstanceKey, parts: OwnChecksParts) {
    this.key = key
    this.#parts = parts
  }

  /** Undefined while no checks run. */
  get health(): Health | undefined {
    return this.#parts.runner.healthOf(this)
  }

  /**
   * Runs the checks of this definition, and returns their health. `from` is the health to assume
   * until the checks have results.
   */
  run(stored: StoredDefinition, from: Health): Health {
    const { runner, rule } = this.#parts
    if (this.#running !== stored) {
      const { checks = [], addresses } = stored.definition
      const planned = checks.map((check) => planCheck(check, addresses[0]))
      const refusal = (address: string, port: number): string | undefined => {
        const why = callRefusal(rule(), stored.definition, { address, port })
        this.isRefused = why !== undefined
        return why
      }
      runner.set(this, planned, { from, refusal, hasParts: checks[0]?.key !== undefined })
      this.#running = stored
    }
    return this.health ?? from
  }

  /** Stops the checks, and forgets their results. */
  stop(): void {
    this.#parts.runner.delete(this)
    this.#running = undefined
    this.isRefused = false
  }
}
