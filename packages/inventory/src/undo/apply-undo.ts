import { hasCode, newChangeId, present, RegistryError } from '@rollcall/protocol'
import type { ImportOptions } from '../import/plan.ts'
import type { UndoPlan } from './plan-undo.ts'
import type { UndoClient } from './reads.ts'

/**
 * Writes the plan batch by batch, and returns the id of this change. If a batch fails, the earlier
 * ones stay written: make a new plan, which skips them. Throws `revision_conflict` instead of
 * overwriting a resource that has changed since the plan was made.
 */
export async function applyUndo(
  client: Pick<UndoClient, 'resources'>,
  { batches }: UndoPlan,
  { onProgress, signal }: ImportOptions = {},
): Promise<string> {
  const change = newChangeId()
  const total = batches.reduce((sum, { steps }) => sum + steps.length, 0)
  let done = 0
  for (const { type, template, steps } of batches) {
    const operations = steps.map(({ operation }) => operation)
    try {
      await client.resources.batch(type, operations, { template, change, ...present({ signal }) })
    } catch (error) {
      if (!hasCode(error, 'revision_conflict')) throw error
      const message =
        'A resource was changed during the undo, and was not overwritten; repeat the undo.'
      throw new RegistryError(error.code, message, { details: error.details, cause: error })
    }
    done += steps.length
    onProgress?.({ phase: 'writing', done, total })
  }
  return change
}
