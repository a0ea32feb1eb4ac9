/**
 * Translates namespaces, groups and the names of services.
 *
 *      orders in DEFAULT_GROUP  ⇄  orders
 *      orders in SHOP           ⇄  the escape of SHOP@@orders
 *
 * @module
 */

import { createHash } from 'node:crypto'
import {
  escapeName,
  isNacosPublic,
  LIMITS,
  nacosServiceName,
  NACOS_DEFAULT_GROUP,
  NACOS_SEPARATOR,
  type GroupAndName,
} from '@rollcall/protocol'
import type { ServiceKey } from '../../operations/index.ts'
import { nameIn } from '../shared/requests/foreign-names.ts'
import { fault, textIn } from './values.ts'

/** The limits of Nacos. */
const SERVICE_MAX_LENGTH = 512
const GROUP_MAX_LENGTH = 128

const DIGEST_LENGTH = 32
const KEPT_LENGTH = LIMITS.nameMaxLength - DIGEST_LENGTH - 1
const DIGEST = /-[0-9a-f]{32}$/

export interface NacosService extends GroupAndName {
  readonly key: ServiceKey
}

export interface SentService {
  readonly namespace?: unknown
  readonly groupName?: unknown
  /** The service name, which may be prefixed with its group. */
  readonly serviceName?: unknown
}

/** Returns the env that a Nacos namespace stands for. Throws `invalid_argument`. */
export function envOf(namespace: unknown, ownEnv: string): string {
  const text = textIn('namespace', namespace, LIMITS.nameMaxLength)
  return isNacosPublic(text) ? ownEnv : nameIn('namespace', text)
}

/** Reads a group name, or returns the default group. Throws `invalid_argument`. */
export function groupIn(sent: unknown): string {
  const group = textIn('groupName', sent, GROUP_MAX_LENGTH) || NACOS_DEFAULT_GROUP
  // Otherwise two different pairs of group and name would map to the same service.
  if (group.includes(NACOS_SEPARATOR) || group.endsWith('@')) {
    throw fault('groupName', 'must neither contain "@@" nor end with "@"')
  }
  return group
}

/** Reads the namespace, group and name of a service. Throws `invalid_argument`. */
export function serviceIn(ownEnv: string, sent: SentService): NacosService {
  const maxLength = GROUP_MAX_LENGTH + NACOS_SEPARATOR.length + SERVICE_MAX_LENGTH
  const text = textIn('serviceName', sent.serviceName, maxLength)
  const at = text.indexOf(NACOS_SEPARATOR)
  const group = groupIn(at < 0 ? sent.groupName : text.slice(0, at))
  const rest = at < 0 ? text : text.slice(at + NACOS_SEPARATOR.length)
  const name = textIn('serviceName', rest, SERVICE_MAX_LENGTH)
  if (name === '') throw fault('serviceName', 'is missing')
  if (name.includes(NACOS_SEPARATOR)) throw fault('serviceName', 'must contain "@@" at most once')
  const service = storedAs(nacosServiceName({ group, name }))
  return { key: { env: envOf(sent.namespace, ownEnv), service }, group, name }
}

/**
 * The inverse of `nacosServiceName`. Returns undefined for a name that no Nacos client can ask for.
 */
export function groupAndNameOf(original: string): GroupAndName | undefined {
  // A list of services calls this for each of them, and `split` is slow.
  if (!original.includes(NACOS_SEPARATOR)) return { group: NACOS_DEFAULT_GROUP, name: original }
  const [first = '', name = '', more] = original.split(NACOS_SEPARATOR)
  const isValid = first !== '' && first !== NACOS_DEFAULT_GROUP && name !== '' && more === undefined
  return isValid ? { group: first, name } : undefined
}

/** Returns what the stored names of all services of a group start with. */
export function prefixOf(group: string): string {
  return group === NACOS_DEFAULT_GROUP
    ? ''
    : escapeName(group + NACOS_SEPARATOR).slice(0, KEPT_LENGTH)
}

/**
 * Escapes a name or an id. If the result is too long, its end is replaced with a digest. Its start
 * is kept, since rights are matched against the start.
 */
export function storedAs(original: string): string {
  const escaped = escapeName(original)
  if (escaped.length <= LIMITS.nameMaxLength) return escaped
  const digest = createHash('sha256').update(original).digest('hex')
  return `${escaped.slice(0, KEPT_LENGTH)}-${digest.slice(0, DIGEST_LENGTH)}`
}

/** Whether a stored name may stand for a longer one. */
export function isShortened(stored: string): boolean {
  return stored.length === LIMITS.nameMaxLength && DIGEST.test(stored)
}
