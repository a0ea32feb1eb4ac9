// @ts-check
/**
 * The versions of Node.js on which the long run and the release run tests, and where they are kept.
 *
 * @module
 */
import { join } from 'node:path'
import { THIS_MACHINE } from './machine.mjs'

export const NODES = /** @type {const} */ (['node-20', 'node-22', 'node-24', 'node-26'])

/** @typedef {(typeof NODES)[number]} NodeName */

/** @param {string} name */
export function prefixOf(name, { cache } = THIS_MACHINE) {
  return join(cache, 'conda', name)
}

/**
 * Returns the path of the program. Its `npm` is in the same folder.
 *
 * @param {string} name
 */
export function nodeOf(name, machine = THIS_MACHINE) {
  return join(prefixOf(name, machine), 'bin/node')
}
