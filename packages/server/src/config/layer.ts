/**
 * The settings of one source of configuration, before they are checked.
 *
 * @module
 */

import { FIELDS, SECTIONS, kebabCase, type ConfigField } from './fields.ts'

/** Flags as a parser of command lines returns them. Undefined means "not given". */
export type Flags = Readonly<Record<string, unknown>>

/** Where a value comes from. A later origin in this list overrides an earlier one. */
const ORIGINS = ['default', 'file', 'env', 'flag'] as const
export type Origin = (typeof ORIGINS)[number]

export interface RawSetting {
  readonly field: ConfigField
  readonly raw: unknown
  /** The name of the setting in messages: `--log-level`, or a key with line and column. */
  readonly label: string
}

export interface Layer {
  readonly origin: Origin
  readonly settings: readonly RawSetting[]
  /** Problems of the source itself, each without a full stop. */
  readonly problems: readonly string[]
}

/** Reports an unknown key, and the key that may have been meant. */
export function unknownKey(label: string, meant: string | undefined): string {
  return `${label} is not an option of this version${meant === undefined ? '' : `; did you mean ${meant}?`}`
}

/** Finds the field or section that differs from a text by case and separators only. */
export function nearKey(text: string): string | undefined {
  const wanted = lettersOf(text)
  return [...FIELDS.map(({ key }) => key), ...SECTIONS].find((key) => lettersOf(key) === wanted)
}

/** Formats a value for a message: shortened, and without the content of a list or a table. Not for secrets. */
export function quotedValue(raw: unknown): string {
  if (typeof raw === 'object' && raw !== null) return Array.isArray(raw) ? 'a list' : 'a table'
  const text = typeof raw === 'string' ? JSON.stringify(raw) : String(raw)
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}

function lettersOf(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9]/g, '').toLowerCase()
}

/** Reads the flags by the names of their fields (`logLevel`), except `config`, which names the file. */
export function flagLayer(flags: Flags): Layer {
  const settings: RawSetting[] = []
  const problems: string[] = []
  for (const [name, raw] of Object.entries(flags)) {
    if (raw === undefined || name === 'config') continue
    const label = `--${kebabCase(name)}`
    const field = FIELDS.find(({ flagName }) => flagName === label)
    if (field === undefined) problems.push(unknownKey(label, undefined))
    else settings.push({ field, raw, label })
  }
  return { origin: 'flag', settings, problems }
}
