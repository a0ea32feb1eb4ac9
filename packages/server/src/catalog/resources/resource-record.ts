import { tryOr } from '@rollcall/runtime'
import { decodeJson, encodeJson, isObject } from '../engine/json-value.ts'

export type Properties = Readonly<Record<string, string>>
/**
 * The stored format of a resource: JSON with sorted properties, so that resources with the same
 * properties share one hidden class in memory.
 *
 * @module
 */

interface Stored {
  readonly _id: string
  readonly props: Properties
}

export interface ResourceRecord {
  readonly id: string
  readonly properties: Properties
}

export function encodeResource({ id, properties }: ResourceRecord): Uint8Array {
  const stored: Stored = { _id: id, props: inOrder(properties) }
  return encodeJson(stored)
}

export function decodeResource(value: Uint8Array): ResourceRecord {
  const { _id: id, props: properties } = decodeJson(value) as Stored
  return { id, properties }
}

function inOrder(properties: Properties): Properties {
  const names = Object.keys(properties).sort()
  return Object.fromEntries(names.map((name) => [name, properties[name] as string]))
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isResource(value: Uint8Array): boolean {
  return tryOr(false, () => {
    const { id, properties } = decodeResource(value) as { id: unknown; properties: unknown }
    return (
      typeof id === 'string' &&
      id !== '' &&
      isObject(properties) &&
      Object.values(properties).every((text) => typeof text === 'string')
    )
  })
}
