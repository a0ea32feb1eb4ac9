import { newChangeId, present, RegistryError } from '@rollcall/protocol'
import type { ImportOptions } from '../import/plan.ts'
import type { RestoredNamespace } from './plan-namespaces.ts'
import type { UndoPlan } from './plan-undo.ts'
import { parentOf, type UndoClient } from './reads.ts'

/**
 * Restores the namespaces, writes the batches, and returns the id of this change. The history has
 * that change only if the plan has edits. If a write fails, the earlier ones stay: make a new plan,
 * which skips them. Throws `revision_conflict` instead of overwriting a resource that has changed
 * since the plan was made.
 */
export async function applyUndo(
  client: Pick<UndoClient, 'namespaces' | 'resources'>,
  { batches, namespaces, change: { id: undoes } }: UndoPlan,
  { onProgress, signal }: ImportOptions = {},
): Promise<string> {
  const change = newChangeId()
  const total = batches.reduce((sum, { steps }) => sum + steps.length, 0)
  let done = 0
  for (const namespace of namespaces) await restore(client, namespace, { signal })
  for (const { type, template, steps } of batches) {
    const operations = steps.map(({ operation }) => operation)
    const options = { template, change, undoes, ...present({ signal }) }
    try {
      await client.resources.batch(type, operations, options)
    } catch (error) {
      throw explained(error, namespaces)
    }
    done += steps.length
    onProgress?.({ phase: 'writing', done, total })
  }
  return change
}

async function restore(
  { namespaces }: Pick<UndoClient, 'namespaces'>,
  { path, kind, ifRevision, ...settings }: RestoredNamespace,
  { signal }: ImportOptions,
): Promise<void> {
  const options = present({ signal })
  const name = path.slice(path.lastIndexOf('/') + 1)
  await (ifRevision === undefined
    ? namespaces.create(parentOf(path), { name, kind, ...settings, copyTemplates: false }, options)
    : namespaces.change(path, { ...settings, ifRevision }, options))
}

/**
 * Adds advice to repeat the undo to the error of a write. Rows in a namespace that did not exist
 * could not be checked beforehand, but a second undo can check them.
 */
function explained(error: unknown, namespaces: readonly RestoredNamespace[]): unknown {
  if (!(error instanceof RegistryError)) return error
  const isRace = error.code === 'revision_conflict'
  if (!isRace && namespaces.length === 0) return error
  const { code, details, message } = error
  const text = isRace
    ? 'A resource was changed during the undo, and was not overwritten; repeat the undo.'
    : `${message} The namespace is restored; repeat the undo for its other resources.`
  return new RegistryError(code, text, { details, cause: error })
}
