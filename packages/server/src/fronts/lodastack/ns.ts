/**
 * Namespace names in this protocol, which run from the leaf to the root: `server.product.loda`. A
 * resource type with the prefix `_template_` refers to templates.
 *
 * @module
 */

import { RegistryError, invalidArgument } from '@rollcall/protocol'
import type { Namespaces, ResourcePlace } from '../../operations/index.ts'

const SEPARATOR = '.'
const TEMPLATE_PREFIX = '_template_'

export type Tree = Pick<Namespaces, 'rootName'>

/**
 * Returns the path of a namespace. Throws `invalid_argument` for an empty name, and
 * `namespace_not_found` for an invalid one.
 */
export function pathOf(ns: string, { rootName }: Tree, field = 'ns'): string {
  if (ns === '') throw invalidArgument(`${field} is missing.`, { field })
  const names = ns.normalize().split(SEPARATOR)
  const isUnderRoot = names.pop() === rootName
  // An empty part, or one with a slash, would be the path of another namespace.
  if (isUnderRoot && names.every(isPart)) return names.reverse().join('/')
  const rule = `write its name from the leaf to the root "${rootName}", separated by dots`
  throw new RegistryError('namespace_not_found', `There is no namespace "${ns}"; ${rule}.`)
}

/** Returns the name of a namespace from its path. */
export function nsOf(path: string, { rootName }: Tree): string {
  return path === '' ? rootName : [...path.split('/').reverse(), rootName].join(SEPARATOR)
}

/** The groups that every namespace has. */
export const OPERATORS = 'op'
export const DEVELOPERS = 'dev'

/** Returns the full name of a group, from the root down: `loda.product.server-op`. */
export function groupName(ns: string, name: string): string {
  return `${ns.normalize().split(SEPARATOR).reverse().join(SEPARATOR)}-${name}`
}

/** Returns the place of resources in the catalog. Throws as `pathOf` and `typeOf`. */
export function resourcePlaceOf(ns: string, type: string, tree: Tree): ResourcePlace {
  return { ns: pathOf(ns, tree), ...typeOf(type) }
}

function isPart(name: string): boolean {
  return name !== '' && !name.includes('/')
}

/** Splits the template prefix from a type. Throws `invalid_argument` for an empty type. */
export function typeOf(type: string): Pick<ResourcePlace, 'type' | 'template'> {
  const template = type.startsWith(TEMPLATE_PREFIX)
  const name = template ? type.slice(TEMPLATE_PREFIX.length) : type
  if (name === '') throw invalidArgument('type is missing.', { field: 'type' })
  return template ? { type: name, template } : { type: name }
}
