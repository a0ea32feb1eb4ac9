import { tryOr } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import { parseTypeKey } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'
import { KNOWN_TYPES } from './known-types.ts'

export interface TypeRecord {
  /**
   * A property that is unique in each namespace. Undefined: resources are identified by id only.
   */
  readonly primaryKey: string | undefined
  /** A JSON schema. Undefined: resources are not checked. */
  readonly schema: unknown
}

export function decodeType(value: Uint8Array): TypeRecord {
  const { primaryKey, schema } = decodeJson(value) as TypeRecord
  return { primaryKey, schema }
}

/**
 * Whether a value is a valid type record. Check this before reading external data, such as a
 * backup.
 */
export function isType(value: Uint8Array): boolean {
  return tryOr(false, () => {
    const { primaryKey } = decodeType(value) as { primaryKey: unknown }
    return primaryKey === undefined || typeof primaryKey === 'string'
  })
}

export interface ResourceType extends TypeRecord {
  readonly type: string
  /** 0 for a type that has no description. */
  readonly revision: number
}

/** Whether a node has locked the type. */
export interface LockState {
  /**
   * The revision of the last change of the lock; 0 if there was none, or if its lease has ended.
   */
  readonly revision: number
  readonly isLocked: boolean
}

const UNLOCKED: LockState = { revision: 0, isLocked: false }

/** The descriptions of types, and their locks. */
export class TypeTable implements Reducer {
  readonly #described = new Map<string, ResourceType>()
  readonly #locks = new Map<string, LockState>()

  put(entry: KeyValue): void {
    const { kind, type } = parseTypeKey(entry.key)
    const revision = entry.modRevision
    if (kind === 'lock') this.#locks.set(type, { revision, isLocked: entry.lease !== 0 })
    else this.#described.set(type, { type, ...decodeType(entry.value), revision })
  }

  delete(stored: string): void {
    const { kind, type } = parseTypeKey(stored)
    if (kind === 'lock') this.#locks.delete(type)
    else this.#described.delete(type)
  }

  /**
   * Returns a type's description. If it has none, returns the built-in description, or else an
   * empty description.
   */
  get(type: string): ResourceType {
    return this.#described.get(type) ?? undescribed(type)
  }

  isDescribed(type: string): boolean {
    return this.#described.has(type)
  }

  /** Returns the built-in types and those with a description. */
  names(): ReadonlySet<string> {
    return new Set([...KNOWN_TYPES.keys(), ...this.#described.keys()])
  }

  lock(type: string): LockState {
    return this.#locks.get(type) ?? UNLOCKED
  }
}

export function undescribed(type: string): ResourceType {
  return { type, primaryKey: KNOWN_TYPES.get(type), schema: undefined, revision: 0 }
}
