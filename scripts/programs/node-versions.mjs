// @ts-check
/**
 * The versions of Node.js on which the long run repeats some tests, and where it keeps them.
 *
 * @module
 */
import { join } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'

export const NODES = /** @type {const} */ (['node-20', 'node-22', 'node-24'])

/** @typedef {(typeof NODES)[number]} NodeName */

/** @param {string} name */
export function prefixOf(name) {
  return join(ROOT, '.cache/conda', name)
}

/**
 * Returns the path of the program. The running version needs no download.
 *
 * @param {string} name
 */
export function nodeOf(name) {
  const isRunning = name === `node-${process.versions.node.split('.')[0]}`
  return isRunning ? process.execPath : join(prefixOf(name), 'bin/node')
}
