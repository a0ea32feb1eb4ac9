import { hasCode, newChangeId, present, RegistryError } from '@rollcall/protocol'
import type { ImportOptions } from '../import/plan.ts'
import type { NamespacesPlan, RestoredNamespace } from './plan-namespaces.ts'
import type { UndoPlan } from './plan-undo.ts'
import { parentOf, type UndoClient } from './reads.ts'
import type { UndoConflict } from './reverse.ts'

/** The plan as it was carried out: a pattern that the node has refused has become a conflict. */
export interface AppliedUndo extends UndoPlan {
  /** The id of the undo's own change. The history has that change only if the plan has edits. */
  readonly undo: string
  /** The conflicts for the patterns that the node has refused. `conflicts` has them too. */
  readonly refused: readonly UndoConflict[]
}

/**
 * Restores the namespaces, and writes the batches. If a write fails, the earlier ones stay: make a
 * new plan, which skips them. Throws `revision_conflict` instead of overwriting a resource that has
 * changed since the plan was made.
 */
export async function applyUndo(
  client: Pick<UndoClient, 'namespaces' | 'resources'>,
  plan: UndoPlan,
  { onProgress, signal }: ImportOptions = {},
): Promise<AppliedUndo> {
  const {
    batches,
    change: { id: undoes },
  } = plan
  const change = newChangeId()
  const total = batches.reduce((sum, { steps }) => sum + steps.length, 0)
  let done = 0
  const { namespaces, conflicts: refused } = await restoreAll(client, plan.namespaces, { signal })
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
  return { ...plan, namespaces, conflicts: [...refused, ...plan.conflicts], refused, undo: change }
}

/** Only the node can decide whether a team may set a pattern. If it refuses, the rest is restored. */
async function restoreAll(
  client: Pick<UndoClient, 'namespaces'>,
  planned: readonly RestoredNamespace[],
  options: ImportOptions,
): Promise<NamespacesPlan> {
  const namespaces: RestoredNamespace[] = []
  const conflicts: UndoConflict[] = []
  for (const namespace of planned) {
    try {
      await restore(client, namespace, options)
      namespaces.push(namespace)
    } catch (error) {
      if (!hasCode(error, 'forbidden') || error.details['match'] === undefined) throw error
      const { match, ...rest } = namespace
      const reason = `You may not set its pattern "${match}", so it has none. An operator can finish the undo.`
      conflicts.push({ type: 'namespace', name: rest.path, ns: parentOf(rest.path), reason })
      if (rest.ifRevision !== undefined && rest.comment === undefined) continue
      await restore(client, rest, options)
      namespaces.push(rest)
    }
  }
  return { namespaces, conflicts }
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
