/**
 * `config print`: every value with its origin, in a form that can be loaded again.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { FIELDS, SECRET_MASK, type ConfigField } from './fields.ts'
import type { Origin } from './layer.ts'
import { formatListenAddress } from './listen-address.ts'
import type { LoadedConfig } from './load-config.ts'
import type { ConfigValue } from './read-value.ts'
import type { Config } from './schema.ts'

export interface ConfigEntry {
  readonly key: string
  /**
   * The value as it would appear in a file: null if there is no value, and the mask for a secret.
   */
  readonly value: ConfigValue | null
  readonly origin: Origin
}

/** Lists every field with its value and origin; secrets are masked. */
export function configEntries({ config, origins }: LoadedConfig): readonly ConfigEntry[] {
  return FIELDS.map((field) => {
    const value = configValueOf(config, field)
    const isHidden = field.secret && value !== undefined
    return {
      key: field.key,
      value: isHidden ? SECRET_MASK : (value ?? null),
      origin: origins[field.key] ?? 'default',
    }
  })
}

/**
 * Prints a configuration as a YAML file with the origin of each value as a comment.
 *
 * The text loads again to the same configuration, except for secrets: they are masked and
 * commented out, so that the mask never becomes a secret.
 */
export function printConfig(loaded: LoadedConfig): string {
  const entries = new Map(configEntries(loaded).map((entry) => [entry.key, entry]))
  const lines: string[] = []
  let section = ''
  for (const { key, path, secret } of FIELDS) {
    const entry = entries.get(key)
    if (entry === undefined) continue
    const [name = '', ...parents] = [...path].reverse()
    const parent = parents.reverse().join('.')
    if (parent !== '' && parent !== section) lines.push(`${parent}:`)
    section = parent
    lines.push(`${parent === '' ? '' : '  '}${lineOf(name, entry, secret)}`)
  }
  return `${lines.join('\n')}\n`
}

/** Writes values as JSON, which is valid YAML. YAML would not read a plain `---` or `true` as text. */
function lineOf(name: string, { value, origin }: ConfigEntry, secret: boolean): string {
  if (value === null) return `# ${name}: not set (${origin})`
  const text = JSON.stringify(value)
  return secret ? `# ${name}: ${text} (${origin})` : `${name}: ${text} # ${origin}`
}

export function configValueOf(config: Config, { key, path }: ConfigField): ConfigValue | undefined {
  if (key === 'http') return formatListenAddress(config.http)
  let found: unknown = config
  for (const name of path) found = (found as Readonly<Record<string, unknown>>)[name]
  return found as ConfigValue | undefined
}

/**
 * Returns the keys whose values differ. A key that has its default in both configurations is
 * ignored, since some defaults depend on the machine.
 */
export function changedOptions(before: LoadedConfig, after: LoadedConfig): readonly string[] {
  return FIELDS.filter(
    (field) =>
      [before, after].some(({ origins }) => origins[field.key] !== 'default') &&
      !isDeepStrictEqual(configValueOf(before.config, field), configValueOf(after.config, field)),
  ).map(({ key }) => key)
}
