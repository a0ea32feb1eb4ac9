/**
 * Merges the sources into one configuration: defaults, file, environment, flags. Each overrides
 * the ones before it. All problems are reported at once.
 *
 * @module
 */

import { fileAdvice, invalidArgument, RegistryError } from '@rollcall/protocol'
import { envLayer, type Environment } from './env-layer.ts'
import { CONFIG_FILE_OPTION, FIELDS } from './fields.ts'
import { fileLayer } from './file-layer.ts'
import { flagLayer, type Flags, type Layer, type Origin, type RawSetting } from './layer.ts'
import { parseListenAddress, parsePeerAddress } from './listen-address.ts'
import { ownAddress } from './own-address.ts'
import { isMisfit, readText, readTyped, type ConfigValue } from './read-value.ts'
import type { Config, Settings } from './schema.ts'

export interface ConfigSources {
  readonly flags: Flags
  readonly env: Environment
  /** `readConfigFile`, or a fake. Its failures are reported as problems. */
  readonly readFile: (path: string) => string
  /** The name of the machine, the default of `id`. */
  readonly hostname: string
  /** Returns the IP addresses of the machine, for the default of `advertise`. Default: none. */
  readonly machineAddresses?: () => readonly string[]
}

export interface LoadedConfig {
  readonly config: Config
  /** The origin of each value, by `ConfigField.key`. */
  readonly origins: Readonly<Record<string, Origin>>
}

interface Chosen {
  readonly value: ConfigValue
  readonly origin: Origin
}

/**
 * Reads and checks every source.
 *
 * Throws one `RegistryError` `invalid_argument` with all problems, including those of values
 * that a later source overrides; `details.problems` lists them. No message contains a secret.
 */
export function loadConfig(sources: ConfigSources): LoadedConfig {
  const given = [...fileLayers(sources), envLayer(sources.env), flagLayer(sources.flags)]
  const layers = [defaultsLayer(sources.hostname, given), ...given]
  const problems = layers.flatMap((layer) => layer.problems)
  const chosen = new Map<string, Chosen>()
  for (const { origin, settings } of layers) {
    const read = origin === 'env' || origin === 'flag' ? readText : readTyped
    for (const setting of settings) {
      const value = read(setting)
      if (isMisfit(value)) problems.push(value.problem)
      else chosen.set(setting.field.key, { value, origin })
    }
  }
  if (chosen.has('sentinel.store') && chosen.has('sentinel.queryUrl')) {
    problems.push(
      'both --sentinel-store (sentinel.store) and --sentinel-query (sentinel.queryUrl) are set; keep the one that the fetchers write to',
    )
  }
  if (problems.length > 0) throw invalidConfig(problems)
  return { config: configOf(chosen, sources), origins: originsOf(chosen) }
}

function defaultsLayer(hostname: string, given: readonly Layer[]): Layer {
  const settings: RawSetting[] = FIELDS.flatMap((field) =>
    field.defaultValue === undefined
      ? []
      : [{ field, raw: field.defaultValue, label: `the default of ${field.key}` }],
  )
  const id = FIELDS.find(({ key }) => key === 'id')
  const isNamed = given.some((layer) => layer.settings.some(({ field }) => field === id))
  // The host name may be invalid as an id. That matters only when no other id is given.
  if (id !== undefined && !isNamed) {
    settings.unshift({ field: id, raw: hostname, label: 'id (the name of the machine; set --id)' })
  }
  return { origin: 'default', settings, problems: [] }
}

/** Returns at most one layer: the flag that names a file overrides the variable. */
function fileLayers({ flags, env, readFile }: ConfigSources): Layer[] {
  const path = flags['config'] ?? env[CONFIG_FILE_OPTION.envName]
  if (path === undefined) return []
  if (typeof path !== 'string' || path === '') return [brokenFile('the name of the file is empty')]
  let text: string
  try {
    text = readFile(path)
  } catch (error) {
    if (error instanceof RegistryError) return [brokenFile(error.message.replace(/\.$/, ''))]
    const code = systemCode(error)
    if (code === undefined) throw error
    return [brokenFile(`the file ${path} cannot be read (${code}); ${fileAdvice(code, 'read')}`)]
  }
  return [fileLayer(path, text)]
}

function brokenFile(problem: string): Layer {
  return { origin: 'file', settings: [], problems: [problem] }
}

/** The code of a file system error (`ENOENT`); any other error is a bug. */
function systemCode(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined
  return typeof error.code === 'string' ? error.code : undefined
}

function invalidConfig(problems: readonly string[]): RegistryError {
  const count = problems.length === 1 ? 'a problem' : `${problems.length} problems`
  return invalidArgument(`The configuration has ${count}: ${problems.join('; ')}.`, { problems })
}

function configOf(
  chosen: ReadonlyMap<string, Chosen>,
  { machineAddresses = () => [] }: ConfigSources,
): Config {
  const tree: Record<string, unknown> = {}
  for (const { key, path } of FIELDS) {
    const value = chosen.get(key)?.value
    if (value !== undefined) put(tree, path, value)
  }
  // Each value was checked against its own part of the schema.
  const settings = tree as Settings
  const http = parseListenAddress(settings.http)
  if (http === undefined) throw new Error('A checked address cannot be read again.')
  const advertise = settings.advertise
    ? parsePeerAddress(settings.advertise)
    : ownAddress({ ...settings, http, machineAddresses })
  const config = { ...settings, ...(advertise !== undefined && { advertise }), http }
  for (const value of Object.values(config)) Object.freeze(value)
  return Object.freeze(config)
}

function put(tree: Record<string, unknown>, path: readonly string[], value: ConfigValue): void {
  const [name = '', ...rest] = path
  if (rest.length === 0) {
    tree[name] = value
    return
  }
  const branch = (tree[name] ?? {}) as Record<string, unknown>
  tree[name] = branch
  put(branch, rest, value)
}

function originsOf(chosen: ReadonlyMap<string, Chosen>): Readonly<Record<string, Origin>> {
  const origins = FIELDS.map(({ key }) => [key, chosen.get(key)?.origin ?? 'default'] as const)
  return Object.freeze(Object.fromEntries(origins))
}
