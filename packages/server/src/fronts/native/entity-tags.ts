/**
 * The tags of an `If-None-Match` header (RFC 9110, section 8.8.3).
 *
 * @module
 */

/** Returns the text between the quotes of each tag, weak or strong. */
export function tagsIn(header: string | undefined): string[] {
  return [...(header ?? '').matchAll(/(?:W\/)?"([^"]*)"/g)].flatMap(([, tag]) => tag ?? [])
}

/** Whether the client already has the representation with this tag. `*` matches every tag. */
export function isSeen(header: string | undefined, tag: string): boolean {
  return header?.trim() === '*' || tagsIn(header).includes(tag)
}
