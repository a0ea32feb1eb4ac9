/**
 * The stored description of a type.
 *
 * @module
 */

import { tryOr } from '@rollcall/runtime'
import { decodeJson, encodeJson } from '../engine/json-value.ts'

export interface TypeRecord {
  /**
   * A property that is unique in each namespace. Undefined: resources are identified by id only.
   */
  readonly primaryKey: string | undefined
  /** A JSON schema. Undefined: resources are not checked. */
  readonly schema: unknown
}

export function encodeType(record: TypeRecord): Uint8Array {
  return encodeJson(record)
}

export function decodeType(value: Uint8Array): TypeRecord {
  const { primaryKey, schema } = decodeJson(value) as TypeRecord
  return { primaryKey, schema }
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isType(value: Uint8Array): boolean {
  return tryOr(false, () => {
    const { primaryKey } = decodeType(value) as { primaryKey: unknown }
    return primaryKey === undefined || typeof primaryKey === 'string'
  })
}
