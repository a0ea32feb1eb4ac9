/**
 * All that needs `@rollcall/inventory`. Load it with `import()`, since the first screen does not
 * need it. One entry makes one script, which compresses better than several.
 *
 * @module
 */

export { exportResources, placeMachine } from '../../live/inventory.ts'
export { ImportPage } from './import.tsx'
