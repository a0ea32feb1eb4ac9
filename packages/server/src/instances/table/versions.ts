/**
 * Counts the visible instances of a service by their version.
 *
 * @module
 */

/** The version of all instances, or else the number of instances with each version. */
export type Versions = string | Map<string, number>

/** A copy of more versions would make each change of their service slow. */
const COPIED_MAX = 32

interface Step {
  readonly version: string
  readonly by: 1 | -1
  /** The number of instances before the step. */
  readonly total: number
}

/** Returns the versions after an instance has come or gone. It may change the given map. */
export function counted(versions: Versions, { version, by, total }: Step): Versions {
  if (total === 0 || versions === version) return version
  const counts = typeof versions === 'string' ? new Map([[versions, total]]) : versions
  const count = (counts.get(version) ?? 0) + by
  if (count > 0) counts.set(version, count)
  else counts.delete(version)
  return counts.size === 1 ? (counts.keys().next().value ?? '') : counts
}

/** Returns versions that later steps leave as they are, or undefined if there are too many. */
export function copyOfVersions(versions: Versions): Versions | undefined {
  if (typeof versions === 'string') return versions
  return versions.size > COPIED_MAX ? undefined : new Map(versions)
}

/** Returns how many of a service's `total` instances have a version. */
export function countOfVersion(versions: Versions, version: string, total: number): number {
  if (typeof versions !== 'string') return versions.get(version) ?? 0
  return versions === version ? total : 0
}
