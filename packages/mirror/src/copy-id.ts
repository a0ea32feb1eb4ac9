/**
 * The form of the id that a mirror gives to a copy: `START-mirror-HASH`.
 *
 * @module
 */

const START_MAX_LENGTH = 64

/** Returns an id that is valid in every protocol. `hash` has 12 hexadecimal digits. */
export function copyId(originalId: string, hash: string): string {
  const start = originalId.slice(0, START_MAX_LENGTH).replace(/[^\w.:-]|\.\.+|:_:|^\./g, '_')
  return `${start}-mirror-${hash}`
}

export function isCopyId(id: string): boolean {
  return /-mirror-[0-9a-f]{12}$/.test(id)
}

/** The same for an id of the native API. To an id from Consul's API, the node appends an address. */
export function isNativeCopyId(id: string): boolean {
  return id.split(':').some(isCopyId)
}
