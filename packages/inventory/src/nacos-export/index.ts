/**
 * Turns the zip archive that Nacos exports into the keys of its configurations.
 *
 * @module
 */

import {
  decodeText,
  invalidArgument,
  isRegistryError,
  LIMITS,
  nacosFlagsOf,
  nacosKey,
} from '@rollcall/protocol'
import { decodeYaml, YamlReader } from '@rollcall/protocol/yaml'
import { filesIn, isUtf8, type ZippedFile } from '../zip.ts'
import { demandNoProblems, type FileKey } from '../keys/key-file.ts'
import {
  isOfTheSystem,
  layoutOf,
  METADATA_FILE,
  rootOf,
  type Configuration,
  type SkippedFile,
} from './layout.ts'

const METADATA_MAX_BYTES = 16 * 1_024 * 1_024
const SKIPPED_SHOWN = 20
const ADDED_BY_A_SYSTEM = 'an operating system or an editor has added it'

export interface ExportOptions {
  /** Names the archive at the start of an error message. */
  readonly name: string
  /** The Nacos namespace to import into. The archive does not name one. */
  readonly namespace: string
  /** The default env of the node. */
  readonly env: string
}

export interface NacosExport {
  readonly keys: readonly FileKey[]
  readonly skipped: readonly SkippedFile[]
  /** Sentences about the skipped files, and about secrets. */
  readonly warnings: readonly string[]
}

/** Throws `invalid_argument` with the files that have problems, or `limit_exceeded`. */
export async function readNacosExport(
  bytes: Uint8Array,
  options: ExportOptions,
): Promise<NacosExport> {
  const { name, namespace, env } = options
  // Validate the namespace first, so that an invalid namespace is not reported once for each file.
  nacosKey({ namespace, group: 'g', dataId: 'd' }, env)
  const all = await filesIn(bytes, name, 'Export the configurations in parts.')
  const added = all.filter(({ path }) => isOfTheSystem(path))
  const files = all.filter(({ path }) => !isOfTheSystem(path))
  const paths = files.map(({ path }) => path)
  demandNoProblems(name, repetitionsIn(paths))
  const root = rootOf(paths, name)
  const metadata = files.find(({ path }) => path === root + METADATA_FILE)
  const layout = layoutOf(paths, root, metadata && (await listIn(metadata)))
  const keys: FileKey[] = []
  const problems: string[] = []
  for (const file of files) {
    const configuration = layout.configurations.get(file.path)
    const key = configuration && (await keyOf(file, configuration, options))
    if (typeof key === 'string') problems.push(`${JSON.stringify(file.path)}: ${key}`)
    else if (key) keys.push(key)
  }
  demandNoProblems(name, problems)
  const lines = skippedLines(layout.skipped, added)
  if (keys.length === 0) {
    throw invalidArgument([`${name} contains no Nacos configuration.`, ...lines].join('\n'))
  }
  return {
    keys,
    skipped: [...layout.skipped, ...added.map(({ path }) => ({ path, reason: ADDED_BY_A_SYSTEM }))],
    warnings: [...lines, ...secretLines(keys)],
  }
}

function repetitionsIn(paths: readonly string[]): string[] {
  const sorted = paths.toSorted()
  const repeated = new Set(sorted.filter((path, at) => path === sorted[at + 1]))
  return [...repeated].map((path) => `The file ${JSON.stringify(path)} is repeated.`)
}

async function listIn({ path, sizeBytes, read }: ZippedFile): Promise<Configuration[]> {
  const name = `The file ${JSON.stringify(path)}`
  if (sizeBytes > METADATA_MAX_BYTES) {
    throw invalidArgument(`${name} has ${sizeBytes} bytes, and the limit is ${METADATA_MAX_BYTES}.`)
  }
  const yaml = new YamlReader(path, decodeYaml(await read(), name))
  const list = yaml.entries(yaml.root, 'the file').get('metadata')
  if (!list) yaml.report(yaml.root, '"metadata" is missing')
  const configurations = (list ? yaml.list(list) : []).map((item) => {
    const fields = yaml.entries(item, 'an item of "metadata"')
    const textOf = (field: string): string => {
      const value = fields.get(field) ?? { node: undefined, offset: item.offset }
      return yaml.text(value, (text) => text, `"${field}" must be a text`) ?? ''
    }
    const type = fields.get('type')?.node && textOf('type')
    return { group: textOf('group'), dataId: textOf('dataId'), type }
  })
  yaml.demandNoProblems(name)
  return configurations
}

/**
 * Converts a file to a key. If the file is invalid, returns a sentence that describes the problem.
 */
async function keyOf(
  { path, sizeBytes, isLink, read }: ZippedFile,
  configuration: Configuration,
  { namespace, env }: ExportOptions,
): Promise<FileKey | string> {
  if (path.includes('\uFFFD')) return 'Its name is neither UTF-8 nor GBK. Rename it.'
  if (isLink) return 'It is a symbolic link. Pack the file that it points to.'
  const tooLarge = (length: number): string =>
    `It has ${length} bytes, and the limit is ${LIMITS.kvValueMaxBytes}.`
  if (sizeBytes > LIMITS.kvValueMaxBytes) return tooLarge(sizeBytes)
  const content = await read()
  try {
    const key = nacosKey({ ...configuration, namespace }, env)
    // Clients of Nacos read UTF-8. An editor may have saved the file as UTF-16.
    const value = isUtf8(content)
      ? content
      : new TextEncoder().encode(decodeText(content, { name: 'It', keepsLineEnds: true }))
    if (value.length > LIMITS.kvValueMaxBytes) return tooLarge(value.length)
    return { key, value, flags: nacosFlagsOf(key, configuration.type) }
  } catch (error) {
    if (!isRegistryError(error)) throw error
    return error.message
  }
}

function skippedLines(skipped: readonly SkippedFile[], added: readonly ZippedFile[]): string[] {
  const lines = skipped
    .slice(0, SKIPPED_SHOWN)
    .map(({ path, reason }) => `Skipped ${JSON.stringify(path)}: ${reason}.`)
  if (skipped.length > lines.length) {
    lines.push(`Skipped ${skipped.length - lines.length} more; --json lists all.`)
  }
  const paths = added.map(({ path }) => path)
  return paths.length === 0 ? lines : [...lines, `Skipped ${some(paths)}: ${ADDED_BY_A_SYSTEM}.`]
}

/**
 * Warns about configurations named `cipher-…`. Nacos' encryption plugin encrypts those, but the
 * export contains their plain text.
 */
function secretLines(keys: readonly FileKey[]): string[] {
  const secrets = keys.map(({ key }) => key).filter((key) => /\/cipher-[^/]*$/.test(key))
  if (secrets.length === 0) return []
  return [`Rollcall stores ${some(secrets)} without encryption. Limit who may read such keys.`]
}

function some([first, ...others]: readonly string[]): string {
  return JSON.stringify(first) + (others.length > 0 ? ` and ${others.length} more` : '')
}
