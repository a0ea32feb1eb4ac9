/**
 * Compares the keys that a target should have with the keys that it has.
 *
 * @module
 */

import type { ListedKey } from '@rollcall/client/browser'
import { NACOS_PREFIX, NACOS_TYPES, nacosFlagsOf, nacosTypeOf } from '@rollcall/protocol'
import type { FileKey } from './key-file.ts'

export interface KeyPair {
  /** `extra`: only the target has the key. */
  readonly state: 'new' | 'changed' | 'equal' | 'extra'
  /** The name in the target. */
  readonly key: string
  /** The key as it should be. If it has no `flags`, the stored key keeps its flags. */
  readonly wanted?: FileKey | undefined
  readonly stored?: ListedKey | undefined
  /** The key from which `wanted` is copied. Undefined if `wanted` comes from a file. */
  readonly source?: ListedKey | undefined
}

/**
 * Returns a copy of a key under another name, with flags that preserve its type under that name.
 */
export function renamed(source: ListedKey, key: string): FileKey {
  return { key, value: source.value ?? new Uint8Array(), flags: flagsAt(key, source) }
}

export function pairOf(wanted: FileKey, stored?: ListedKey, source?: ListedKey): KeyPair {
  const pair = { key: wanted.key, wanted, stored, source }
  if (!stored) return { ...pair, state: 'new' }
  // Different flags can mean the same type, so normalise them for a copy. Flags from a file are
  // compared exactly.
  const flags = source ? flagsAt(stored.key, stored) : (stored.flags ?? '0')
  const isEqual = (wanted.flags ?? flags) === flags && hasValue(stored, wanted.value)
  return { ...pair, state: isEqual ? 'equal' : 'changed' }
}

/** Returns the type or the flags of both sides, such as `type yaml`, if they differ. */
export function typeChange({
  key,
  wanted,
  stored,
}: KeyPair): { readonly stored: string; readonly wanted: string } | undefined {
  if (!stored || wanted?.flags === undefined) return undefined
  const textOf = (flags = '0'): string =>
    isConfiguration(key) && meansType(flags) ? `type ${nacosTypeOf(key, flags)}` : `flags ${flags}`
  const change = { stored: textOf(stored.flags), wanted: textOf(wanted.flags) }
  return change.stored === change.wanted ? undefined : change
}

/**
 * Returns the flags that a key needs under the name `target`. Below `nacos/`, the flags hold the
 * type, unless the extension implies it.
 */
function flagsAt(target: string, { key, flags = '0' }: ListedKey): string {
  if (!isConfiguration(target)) return flags
  const type = nacosTypeOf(key, flags)
  // A key from outside `nacos/` that has no evident type gets the type that its new name implies.
  if (!isConfiguration(key) && flags === '0' && type === 'text') return flags
  if (!meansType(flags) && nacosTypeOf(target) === type) return flags
  return nacosFlagsOf(target, type) ?? flags
}

function isConfiguration(key: string): boolean {
  return key.startsWith(NACOS_PREFIX)
}

/**
 * Returns whether flags can encode a Nacos type. Larger values come from Consul clients, and the
 * extension then determines the type.
 */
function meansType(flags: string): boolean {
  return Number(flags) <= NACOS_TYPES.length
}

function hasValue({ value = new Uint8Array() }: ListedKey, other: Uint8Array): boolean {
  return value.length === other.length && value.every((byte, at) => byte === other[at])
}
