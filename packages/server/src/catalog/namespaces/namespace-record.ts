/** A leaf holds resources; an inner namespace holds namespaces, and templates for new ones. */
export type NamespaceKind = 'leaf' | 'inner'
/**
 * The stored record of a namespace.
 *
 * @module
 */

import { tryOr } from '@rollcall/runtime'
import { decodeJson, encodeJson } from '../engine/json-value.ts'

/** The value of `i/<id>`. */
export interface NamespaceRecord {
  /** The id of the parent; empty for the root. */
  readonly parent: string
  /** Empty for the root, whose name is configured. */
  readonly name: string
  readonly kind: NamespaceKind
  readonly match: string | undefined
  readonly comment: string
}

export const ROOT_ID = '0'
/** The leaf for machines whose hostname matches no pattern. */
export const POOL_ID = '1'
const POOL_NAME = 'pool'

const ROOT: NamespaceRecord = {
  parent: '',
  name: '',
  kind: 'inner',
  match: undefined,
  comment: '',
}

/**
 * Namespaces that exist in every catalog, even without a record. They cannot be deleted, renamed or
 * moved.
 */
export const BUILT_IN: ReadonlyMap<string, NamespaceRecord> = new Map([
  [ROOT_ID, ROOT],
  [POOL_ID, { ...ROOT, parent: ROOT_ID, name: POOL_NAME, kind: 'leaf' }],
])

export function encodeNamespace(record: NamespaceRecord): Uint8Array {
  return encodeJson(record)
}

export function decodeNamespace(value: Uint8Array): NamespaceRecord {
  const stored = decodeJson(value) as NamespaceRecord
  return { ...stored, match: stored.match }
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isNamespace(value: Uint8Array): boolean {
  return tryOr(false, () => {
    const stored = decodeNamespace(value) as Partial<NamespaceRecord>
    const { parent, name, kind, match, comment } = stored
    return (
      [parent, name, comment].every((text) => typeof text === 'string') &&
      (kind === 'leaf' || kind === 'inner') &&
      (match === undefined || typeof match === 'string')
    )
  })
}
