/**
 * Checks of resources.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import { keyOfId, keyOfPrimary } from '../key-schema.ts'
import { RESOURCE_LIMITS } from '../limits.ts'
import { checkText } from '../refusals.ts'
import type { Properties } from './resource-record.ts'

const TYPE = /^[A-Za-z0-9][A-Za-z0-9._-]*$/
const ID = /^[A-Za-z0-9._:-]+$/
/** Reserved names: the id in foreign protocols, and a name that JSON objects handle specially. */
const RESERVED: ReadonlySet<string> = new Set(['', '_id', '__proto__'])

export function checkType(type: string): void {
  const { typeCharacters } = RESOURCE_LIMITS
  checkLimit('resource type characters', typeCharacters, type.length)
  if (TYPE.test(type)) return
  const message = `"${type}" is not a valid type: use 1 to ${typeCharacters} letters, digits, dots, underscores and dashes, with a letter or digit first.`
  throw invalidArgument(message, { field: 'type' })
}

export function checkId(id: string): void {
  const { idCharacters } = RESOURCE_LIMITS
  checkLimit('resource id characters', idCharacters, id.length)
  if (ID.test(id)) return
  const message = `"${id}" is not a valid id: use 1 to ${idCharacters} letters, digits, dots, underscores, colons and dashes.`
  throw invalidArgument(message, { field: 'id' })
}

export function checkProperties(properties: Properties): void {
  const names = Object.keys(properties)
  if (names.length === 0) {
    throw invalidArgument('A resource must have at least one property.', { field: 'properties' })
  }
  checkLimit('resource properties', RESOURCE_LIMITS.properties, names.length)
  for (const name of names) {
    checkPropertyName(name)
    checkText('property value', properties[name] as string, RESOURCE_LIMITS.valueBytes)
  }
}

function checkPropertyName(name: string): void {
  if (RESERVED.has(name)) {
    throw invalidArgument(`"${name}" is not a valid name for a property.`, {
      field: 'properties',
      name,
    })
  }
  checkText('property name', name, RESOURCE_LIMITS.nameBytes)
}

/** Returns the properties with a patch merged in; null removes a property. */
export function mergeProperties(
  properties: Properties,
  patch: Readonly<Record<string, string | null>>,
): Properties {
  const merged = new Map<string, string>(Object.entries(properties))
  for (const [name, value] of Object.entries(patch)) {
    if (value !== null) merged.set(name, value)
    else if (RESERVED.has(name)) checkPropertyName(name)
    else merged.delete(name)
  }
  return Object.fromEntries(merged)
}

export function sameProperties(left: Properties, right: Properties): boolean {
  const names = Object.keys(left)
  return (
    names.length === Object.keys(right).length &&
    names.every((name) => Object.hasOwn(right, name) && left[name] === right[name])
  )
}

/** Returns the key of a resource: its primary key if its type has one, or else its id. */
export function storedKey(
  primaryKey: string | undefined,
  id: string,
  properties: Properties,
): string {
  if (primaryKey === undefined) return keyOfId(id)
  const value = Object.hasOwn(properties, primaryKey) ? (properties[primaryKey] as string) : ''
  if (value === '') {
    const message = `"${primaryKey}" is the primary key of this type and must not be empty.`
    throw invalidArgument(message, { field: `properties.${primaryKey}` })
  }
  const key = keyOfPrimary(value)
  checkText('primary key', key, RESOURCE_LIMITS.keyBytes)
  return key
}
