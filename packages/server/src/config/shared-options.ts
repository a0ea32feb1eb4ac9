/**
 * Lists the options that nodes compare with each other.
 *
 * @module
 */

import type { SharedOption } from '@rollcall/protocol'
import { FIELDS, type ConfigField } from './fields.ts'
import { configValueOf } from './print-config.ts'
import type { Config } from './schema.ts'

export function sharedOptionsOf(config: Config): SharedOption[] {
  return FIELDS.flatMap((field) => {
    const { key, agreement } = field
    if (agreement !== 'must' && agreement !== 'should') return []
    return { key, agreement, value: comparedValueOf(config, field) }
  })
}

function comparedValueOf(config: Config, field: ConfigField): string {
  const value = configValueOf(config, field)
  if (value === undefined) return 'not set'
  if (field.secret || field.comparesPresence) return 'set'
  return JSON.stringify(typeof value === 'object' ? value.toSorted() : value)
}
