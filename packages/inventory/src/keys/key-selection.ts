/**
 * The keys and folders that a user has selected in a folder.
 *
 * @module
 */

/**
 * Selected keys and folders, both by their full names. A key may have the same name as a folder.
 * Selecting that key does not select the folder.
 */
export interface KeySelection {
  readonly keys: readonly string[]
  readonly folders: readonly string[]
}

/** Returns a test for keys. Without a selection, all keys pass. */
export function selecting(only: KeySelection | undefined): (entry: { key: string }) => boolean {
  if (!only) return () => true
  const keys = new Set(only.keys)
  return ({ key }) => keys.has(key) || only.folders.some((folder) => key.startsWith(folder))
}
