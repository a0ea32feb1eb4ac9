/**
 * The catalog's engine without persistence, for tests and `--engine memory`.
 *
 * @module
 */

export { createMemoryEngine } from './engine.ts'
