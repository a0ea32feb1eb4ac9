/**
 * The names and values of keys as text.
 *
 * @module
 */

import type { KvRetentionRule } from '@rollcall/protocol'

export const SEPARATOR = '/'

/** Returns the folders that contain a key or a folder, the outermost first. */
export function foldersAbove(key: string): { readonly name: string; readonly path: string }[] {
  const names = key.slice(0, -1).split(SEPARATOR).slice(0, -1)
  return names.map((name, at) => ({
    name: name + SEPARATOR,
    path: names.slice(0, at + 1).join(SEPARATOR) + SEPARATOR,
  }))
}

/** Returns undefined unless the bytes are UTF-8. */
export function editableText(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes)
  } catch {
    return undefined
  }
}

/**
 * The prefix for a rule that gives a key a history: its folder, or else the key itself. A rule that
 * excludes the key may protect secrets beside it, so it is overridden only for this key.
 */
export function historyPrefixOf(key: string, rules: readonly KvRetentionRule[]): string {
  const isExcluded = rules.some(({ prefix, versions }) => versions === 0 && key.startsWith(prefix))
  return isExcluded ? key : (foldersAbove(key).at(-1)?.path ?? key)
}
