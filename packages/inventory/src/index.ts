/**
 * Imports and exports resources as files, for the command and the dashboard. It uses no modules of
 * Node.js.
 *
 * @module
 */

export { FORMATS, type Format, type Row, type Rows } from './row.ts'
