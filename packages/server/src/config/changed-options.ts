/**
 * Compares two configurations.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { FIELDS } from './fields.ts'
import type { LoadedConfig } from './load-config.ts'
import { valueOf } from './print-config.ts'

/** Returns the keys whose values differ. Defaults do not count: some follow the machine. */
export function changedOptions(before: LoadedConfig, after: LoadedConfig): readonly string[] {
  return FIELDS.filter(
    (field) =>
      [before, after].some(({ origins }) => origins[field.key] !== 'default') &&
      !isDeepStrictEqual(valueOf(before.config, field), valueOf(after.config, field)),
  ).map(({ key }) => key)
}
