/**
 * Paths in the checkout.
 *
 * @module
 */

import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The root of the checkout. */
export const ROOT = fileURLToPath(new URL('../../..', import.meta.url))

/** Downloads and temporary files, which are never committed. */
export const CACHE = join(ROOT, '.cache')

/** The `rollcall` command, as installed for users. */
export const COMMAND = join(ROOT, 'packages', 'cli', 'bin', 'rollcall.js')
