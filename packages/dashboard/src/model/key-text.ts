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
 * Returns the prefix for a retention rule that turns on history for a key: the key's folder, or the
 * key itself if it has no folder. If an existing rule turns history off for the key, that rule may
 * protect neighbouring secrets, so the prefix is also the key itself.
 */
export function historyPrefixOf(key: string, rules: readonly KvRetentionRule[]): string {
  const isExcluded = rules.some(({ prefix, versions }) => versions === 0 && key.startsWith(prefix))
  return isExcluded ? key : (foldersAbove(key).at(-1)?.path ?? key)
}
