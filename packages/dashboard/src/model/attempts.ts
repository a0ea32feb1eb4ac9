/**
 * Tracks the write attempts of one dialog. If an attempt gets no response, the next attempt reuses
 * its idempotency key, so the node applies the change only once.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol'

/** The options for the write of a dialog. */
export interface Attempt {
  readonly idempotencyKey: string
}

const SAVED_EARLIER =
  'Your earlier attempt was saved, with the values that you had entered then. Cancel, and check the result.'

export class Attempts {
  /** The key of an attempt that the node may have applied. */
  #unconfirmedKey: string | undefined

  get isUnconfirmed(): boolean {
    return this.#unconfirmedKey !== undefined
  }

  async run<Result>(write: (attempt: Attempt) => Promise<Result>): Promise<Result> {
    const idempotencyKey = this.#unconfirmedKey ?? drawKey()
    try {
      const result = await write({ idempotencyKey })
      this.#unconfirmedKey = undefined
      return result
    } catch (error) {
      if (hasCode(error, 'outcome_unknown')) this.#unconfirmedKey = idempotencyKey
      if (!hasCode(error, 'idempotency_conflict')) throw error
      this.#unconfirmedKey = undefined
      throw new Error(SAVED_EARLIER, { cause: error })
    }
  }
}

/** `crypto.randomUUID` does not exist on pages without TLS. */
function drawKey(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join('-')
}
