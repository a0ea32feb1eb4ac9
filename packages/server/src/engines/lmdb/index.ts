/**
 * The catalog's engine for one machine.
 *
 * @module
 */

export { openLmdbEngine, type LmdbEngine } from './engine.ts'
