/**
 * Returns a copy of a string that shares no memory with the original. V8 stores a substring as a
 * reference to the whole string, so keeping a name would also keep the request that it came from.
 */
export function ownText(text: string): string {
  // This copy is the fastest and smallest, but UTF-8 cannot hold half a surrogate pair.
  const copy = Buffer.from(text).toString()
  return copy === text ? copy : Buffer.from(text, 'utf16le').toString('utf16le')
}

/** Copies plain data, and gives each string in it memory of its own, as `ownText` does. */
export function withOwnTexts<T extends object>(value: T): T {
  return structuredClone(value)
}
