/**
 * Returns an equal string with memory of its own. V8 stores a slice as a reference to the whole
 * string, so a name that is kept would also keep the request from which it was cut.
 */
export function ownText(text: string): string {
  // This copy is the fastest and smallest, but UTF-8 cannot hold half a surrogate pair.
  const copy = Buffer.from(text).toString()
  return copy === text ? copy : structuredClone(text)
}

/** Copies plain data, and gives each string in it memory of its own, as `ownText` does. */
export function withOwnTexts<T extends object>(value: T): T {
  return structuredClone(value)
}
