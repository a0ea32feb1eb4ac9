/**
 * Imports and exports resources as files, for the command and the dashboard. It uses no modules of
 * Node.js.
 *
 * @module
 */

export { FORMATS, type Format, type Row, type Rows } from './row.ts'
export { applyImport, type ImportResult } from './import/apply-import.ts'
export type {
  ImportClient,
  ImportOptions,
  ImportPlan,
  ImportProblem,
  ImportProgress,
  ImportRequest,
  IncompleteRow,
  PlannedAdd,
  PlannedMove,
  PlannedRemoval,
  PlannedUpdate,
  PropertyChanges,
} from './import/plan.ts'
export { checkImportOptions, knownProperties, planImport } from './import/plan-import.ts'
export { problemText, refusalOf } from './import/problems.ts'
export { formatOfName, readRows, type ReadRowsOptions } from './formats/read-rows.ts'
export {
  EXPORT_FORMATS,
  writeResources,
  type ExportFormat,
  type WriteResourcesOptions,
} from './formats/write-resources.ts'
export { parseDocuments } from './formats/yaml-values.ts'
