/** A leaf holds resources; an inner namespace holds namespaces, and templates for new ones. */
export type NamespaceKind = 'leaf' | 'inner'

import { Type } from 'typebox'
import { decodeJson } from '../engine/json-value.ts'

/** The stored record of a namespace: the value of `i/<id>`. */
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

export function decodeNamespace(value: Uint8Array): NamespaceRecord {
  const stored = decodeJson(value) as NamespaceRecord
  return { ...stored, match: stored.match }
}

export const NamespaceRecord = Type.Object({
  parent: Type.String(),
  name: Type.String(),
  kind: Type.Enum(['leaf', 'inner']),
  match: Type.Optional(Type.String()),
  comment: Type.String(),
})
