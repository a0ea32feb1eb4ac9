/**
 * Paths in the checkout.
 *
 * @module
 */

import { join } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'

/** Downloads and temporary files, which are never committed. */
export const CACHE = join(ROOT, '.cache')

/** The `rollcall` command, as installed for users. */
export const COMMAND = join(ROOT, 'packages', 'cli', 'bin', 'rollcall.js')
