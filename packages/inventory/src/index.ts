/**
 * Imports and exports resources as files, for the command line and the dashboard. Uses no Node.js
 * modules.
 *
 * @module
 */

export { FORMATS, type Format, type Rows } from './row.ts'
export { applyImport, type ImportResult } from './import/apply-import.ts'
export type {
  ImportOptions,
  ImportPlan,
  ImportProgress,
  ImportRequest,
  PropertyChanges,
} from './import/plan.ts'
export { checkImportOptions, knownProperties, planImport } from './import/plan-import.ts'
export { secretColumns } from './import/secrets.ts'
export { refusalOf } from './import/problems.ts'
export {
  checkPartialOptions,
  hasValidRows,
  planValidRows,
  rejectedCount,
  writeRejected,
  type PartialPlan,
} from './import/valid-rows.ts'
export type { Workbook } from './workbook/workbook.ts'
export { formatOfName } from './formats/detect-format.ts'
export { openFile, readRows } from './formats/read-rows.ts'
export { writeResources, type ExportFormat } from './formats/write-resources.ts'
export { parseDocuments } from './formats/yaml-values.ts'
export { readSettled } from './read-settled.ts'
export { applyUndo, type AppliedUndo } from './undo/apply-undo.ts'
export { purgeNote } from './undo/notes.ts'
export type { RestoredNamespace } from './undo/plan-namespaces.ts'
export { planUndo, type UndoPlan } from './undo/plan-undo.ts'
export { readChange } from './undo/reads.ts'
export type { UndoConflict } from './undo/reverse.ts'
