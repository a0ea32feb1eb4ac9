/**
 * Everything that needs `@rollcall/inventory`. Load this module with `import()`, because the first
 * screen does not need it. One entry module builds into one script, which compresses better than
 * several.
 *
 * @module
 */

import { applyImport, planImport, writeResources, type Format } from '@rollcall/inventory'
import type { Resource } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import { MACHINE } from '../../model/tree.ts'

export { ImportPage } from './import.tsx'
export { askToUndo, readEdits } from './undo.tsx'

export async function exportResources(
  type: string,
  resources: readonly Resource[],
  format: Format | 'ansible',
): Promise<Blob> {
  const primaryKey = (await api().types.get(type))?.primaryKey
  return new Blob([writeResources(resources, { format, ...(primaryKey && { primaryKey }) })])
}

/** Adds a machine to the leaves whose rules match, and returns their paths. */
export async function placeMachine(properties: Resource['properties']): Promise<string[]> {
  const rows = [{ number: 1, properties }]
  const plan = await planImport(api(), {
    type: MACHINE,
    rows: { format: 'json', columns: Object.keys(properties), rows, notes: [] },
    place: true,
    update: true,
  })
  if (plan.problems[0]) throw new Error(plan.problems[0].message)
  if (plan.adds.length === 0 || plan.updates.length + plan.moves.length + plan.removals.length > 0)
    throw new Error('A machine with this hostname is already in the tree. Edit or move it there.')
  await applyImport(api(), plan)
  return plan.adds.map(({ ns }) => ns)
}
