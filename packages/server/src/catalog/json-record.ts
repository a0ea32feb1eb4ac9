/**
 * Stored records in JSON, and their schemas.
 *
 * @module
 */

import { tryOr } from '@rollcall/runtime'
import { Type, type Static, type TSchema } from 'typebox'
import { Check } from 'typebox/value'
import type { Operation } from './engine.ts'
import { decodeJson, encodeJson } from './engine/json-value.ts'

export const SafeInteger = Type.Integer({
  minimum: Number.MIN_SAFE_INTEGER,
  maximum: Number.MAX_SAFE_INTEGER,
})

export function putRecord(key: string, record: object): Extract<Operation, { kind: 'put' }> {
  return { kind: 'put', key, value: encodeJson(record) }
}

/**
 * Decodes a record, or returns undefined if it does not match the schema. Use this to validate
 * external data, such as a backup, before reading it.
 */
export function decodeRecord<Schema extends TSchema>(
  schema: Schema,
  value: Uint8Array,
): Static<Schema> | undefined {
  const record = tryOr(undefined, () => decodeJson(value))
  return Check(schema, record) ? record : undefined
}
