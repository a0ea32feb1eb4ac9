/**
 * The forms of a resource: as it is stored, as a row of the view, and as callers see it.
 *
 * @module
 */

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
  readonly set?: 1
}

export interface ResourceRecord {
  readonly id: string
  readonly properties: Properties
  /** Marks a machine whose `ip` a user has set; see `machines/ip-origin.ts`. */
  readonly isIpFromUser?: true
}

export function encodeResource({ id, properties, isIpFromUser }: ResourceRecord): Uint8Array {
  const stored: Stored = { _id: id, props: inOrder(properties), ...(isIpFromUser && { set: 1 }) }
  return encodeJson(stored)
}

export function decodeResource(value: Uint8Array): ResourceRecord {
  const { _id: id, props: properties, set } = decodeJson(value) as Stored
  return set === 1 ? { id, properties, isIpFromUser: true } : { id, properties }
}

function inOrder(properties: Properties): Properties {
  const names = Object.keys(properties).sort()
  return Object.fromEntries(names.map((name) => [name, properties[name] as string]))
}

/**
 * Whether a value is a valid resource record. Check this before reading external data, such as a
 * backup.
 */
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

/** A resource in the view. The object is immutable. */
export interface ResourceRow extends ResourceRecord {
  readonly nsId: string
  readonly type: string
  /** The row's key as stored. It is unique within its namespace and type. */
  readonly key: string
  readonly revision: number
}

/** Is notified of every change of a row, also while a view is being built. */
export interface ResourceIndex {
  /** `before` is the row that had the same key. It is not in the table any more. */
  put(row: ResourceRow, before: ResourceRow | undefined): void
  delete(row: ResourceRow): void
}

export interface Resource {
  readonly id: string
  /** Path of the namespace that holds it. */
  readonly ns: string
  readonly type: string
  readonly properties: Properties
  readonly revision: number
}

/** Converts a row to what callers see. */
export function presentRow(
  { id, type, properties }: Omit<ResourceRow, 'revision'>,
  path: string,
  revision: number,
): Resource {
  return { id, ns: path, type, properties, revision }
}
