/**
 * Compares the keys that a target should have with those that it has.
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
  /** Without `flags`, the key keeps those that it has. */
  readonly wanted?: FileKey | undefined
  readonly stored?: ListedKey | undefined
  /** Where `wanted` comes from, unless that is a file. */
  readonly source?: ListedKey | undefined
}

/** Returns a key under another name, with the flags that keep its type there. */
export function renamed(source: ListedKey, key: string): FileKey {
  return { key, value: source.value ?? new Uint8Array(), flags: flagsAt(key, source) }
}

export function pairOf(wanted: FileKey, stored?: ListedKey, source?: ListedKey): KeyPair {
  const pair = { key: wanted.key, wanted, stored, source }
  if (!stored) return { ...pair, state: 'new' }
  // Two flags can mean the same type. A file states its flags exactly.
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

/** Below `nacos/`, the flags hold the type, unless the extension implies it. */
function flagsAt(target: string, { key, flags = '0' }: ListedKey): string {
  if (!isConfiguration(target)) return flags
  const type = nacosTypeOf(key, flags)
  // A key from elsewhere that shows no type gets that of its new name.
  if (!isConfiguration(key) && flags === '0' && type === 'text') return flags
  if (!meansType(flags) && nacosTypeOf(target) === type) return flags
  return nacosFlagsOf(target, type) ?? flags
}

function isConfiguration(key: string): boolean {
  return key.startsWith(NACOS_PREFIX)
}

/** Greater flags are those of a client of Consul, and leave the type to the extension. */
function meansType(flags: string): boolean {
  return Number(flags) <= NACOS_TYPES.length
}

function hasValue({ value = new Uint8Array() }: ListedKey, other: Uint8Array): boolean {
  return value.length === other.length && value.every((byte, at) => byte === other[at])
}
