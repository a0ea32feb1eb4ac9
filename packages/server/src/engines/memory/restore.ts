/**
 * Reads a whole source into memory, beside the current content.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { inSlices, type Clock } from '@rollcall/runtime'
import { RestoreCheck, type Restored } from '../../catalog/engine/restore-check.ts'
import type { Restorable } from '../../catalog/engine.ts'

export interface ReadSource {
  readonly check: RestoreCheck
  readonly entries: readonly Restored[]
}

export async function readRestorable(
  source: Restorable,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<ReadSource> {
  const check = new RestoreCheck(source)
  const entries: Restored[] = []
  for (const part of check.parts()) {
    for await (const page of part.pages()) {
      if (signal.aborted) throw cancelled()
      await inSlices(clock, page, ({ key, value, lease }) => {
        check.entry({ key, value, lease })
        entries.push({ key, value, lease })
      })
    }
  }
  if (signal.aborted) throw cancelled()
  return { check, entries }
}

function cancelled(): RegistryError {
  const message = 'The restore was cancelled; nothing was changed.'
  return new RegistryError('unavailable', message, { details: { reason: 'called_off' } })
}
