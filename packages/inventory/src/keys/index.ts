/**
 * Compares, copies, moves, imports, exports and deletes keys, for the command line and the
 * dashboard. Uses no Node.js modules, and none of the parsers for resources.
 *
 * @module
 */

export { commonFolder, exportKeys, isZip, parseKeyFile } from './key-file.ts'
export { typeChange, type KeyPair } from './key-pairs.ts'
export type { KeySelection } from './key-selection.ts'
export { keyWarnings } from './key-warnings.ts'
export { planKeys, type KeyPlan, type KeyRequest } from './plan-keys.ts'
export { checkKeys, writeKeys, type KeysWritten } from './write-keys.ts'
