/**
 * Where a configuration of Nacos is stored: in the key `nacos/NAMESPACE/GROUP/DATA_ID`, with its type
 * in the flags of that key.
 *
 * @module
 */

import { invalidArgument } from '../errors.ts'
import { NACOS_DEFAULT_GROUP, NACOS_PUBLIC } from './names.ts'

export const NACOS_PREFIX = 'nacos/'
/** Configurations have a history, as in Nacos, unless a rule says otherwise. */
export const NACOS_HISTORY = { prefix: NACOS_PREFIX, versions: 20 } as const

export interface NacosConfigName {
  readonly namespace: string
  readonly group: string
  readonly dataId: string
}

/**
 * The types of configurations. A key's flags are the position of its type in this list, counted
 * from 1, so only append to the list.
 */
export const NACOS_TYPES = ['text', 'properties', 'yaml', 'json', 'xml', 'html', 'toml'] as const
export type NacosConfigType = (typeof NACOS_TYPES)[number]

const SPELLINGS: ReadonlyMap<string, NacosConfigType> = new Map([
  ...NACOS_TYPES.map((type) => [type, type] as const),
  ['yml', 'yaml'],
  ['htm', 'html'],
])

/** Nacos' own limits, in characters. */
const MAX_LENGTHS = { namespace: 128, group: 128, dataId: 256 } as const
/** Control characters separate the names in a long poll. Half a surrogate pair has no UTF-8. */
const NO_TEXT = /[\p{Cc}\p{Cs}]/u

/**
 * Returns the key of a configuration. As for services, `""`, `public` and the node's `env` all name
 * the same namespace. Throws `invalid_argument`.
 */
export function nacosKey(name: NacosConfigName, env: string): string {
  const { namespace: given, group, dataId } = name
  const namespace = given === '' || given === env ? NACOS_PUBLIC : given
  checkPart('namespace', namespace)
  checkPart('group', group)
  checkPart('dataId', dataId)
  return `${NACOS_PREFIX}${namespace}/${group}/${dataId}`
}

interface NameContext {
  /** The env of the node. */
  readonly env: string | undefined
  /**
   * The key from which this key is copied. If the group is missing, the source's group is
   * suggested.
   */
  readonly source?: string | undefined
}

/** Returns a warning with the right name for a key below `nacos/` that no Nacos client can read. */
export function nacosNameWarning(key: string, { env, source }: NameContext): string | undefined {
  if (!key.startsWith(NACOS_PREFIX) || key.endsWith('/')) return undefined
  const [namespace = '', group = '', ...folders] = key.split('/').slice(1, -1)
  const [, , groupOfSource] = source?.startsWith(NACOS_PREFIX) ? source.split('/').slice(0, -1) : []
  const right = [
    namespace === '' || namespace === env ? NACOS_PUBLIC : namespace,
    group || groupOfSource || NACOS_DEFAULT_GROUP,
    ...folders,
    key.slice(key.lastIndexOf('/') + 1),
  ]
  const name = NACOS_PREFIX + right.join('/')
  if (name === key) return undefined
  const reason =
    namespace === env && env !== NACOS_PUBLIC
      ? `the env of the node is the namespace "${NACOS_PUBLIC}" for them`
      : `they read ${NACOS_PREFIX}NAMESPACE/GROUP/DATA_ID`
  return `Nacos clients cannot read ${JSON.stringify(key)}, because ${reason}. Use ${JSON.stringify(name)}.`
}

/** Returns the type that a key's flags or else its extension indicate. The default is `text`. */
export function nacosTypeOf(key: string, flags = '0'): NacosConfigType {
  const extension = /\.(\w+)$/.exec(key)?.[1] ?? ''
  return NACOS_TYPES[Number(flags) - 1] ?? SPELLINGS.get(extension.toLowerCase()) ?? 'text'
}

/**
 * Returns the flags that store a type: `"0"` if the extension implies it, and undefined for a
 * missing or unknown type, which leaves the flags of the key as they are.
 */
export function nacosFlagsOf(key: string, type: string | undefined): string | undefined {
  const known = SPELLINGS.get(type?.toLowerCase() ?? '')
  if (known === undefined) return undefined
  return known === nacosTypeOf(key) ? '0' : String(NACOS_TYPES.indexOf(known) + 1)
}

function checkPart(field: keyof NacosConfigName, text: string): void {
  const fault = faultOf(field, text)
  if (fault) throw invalidArgument(`The ${field} of a configuration ${fault}.`, { field })
}

function faultOf(field: keyof NacosConfigName, text: string): string | undefined {
  if (text.length > MAX_LENGTHS[field]) return `must have at most ${MAX_LENGTHS[field]} characters`
  if (text.trim() === '') return 'is missing'
  if (NO_TEXT.test(text)) return 'must be text without control characters'
  // With a slash in the namespace or the group, two configurations could get the same key.
  return field !== 'dataId' && text.includes('/') ? 'must not contain "/"' : undefined
}
