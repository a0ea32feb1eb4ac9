/**
 * Escapes a name that is one segment of a stored key. `key-schema.ts` has the layout of the keys.
 *
 * @module
 */

export function escapeName(name: string): string {
  return /[%/]/.test(name) ? name.replaceAll('%', '%25').replaceAll('/', '%2F') : name
}

export function unescapeName(escaped: string): string {
  return escaped.includes('%') ? escaped.replaceAll('%2F', '/').replaceAll('%25', '%') : escaped
}
