/**
 * The etcd releases that a node can run. A release is the first two numbers of a version.
 *
 * @module
 */

export const OLDEST_RELEASE = '3.4'
export const RECOMMENDED_RELEASE = '3.6'
/** Later releases run with a warning. */
export const NEWEST_TESTED = '3.7'

/** Whether `version` is `oldest` or later. */
export function isFrom(version: string, oldest: string): boolean {
  return version.localeCompare(oldest, 'en', { numeric: true }) >= 0
}

export function releaseOf(version: string): string {
  return version.split('.', 2).join('.')
}

export function isUntested(version: string): boolean {
  return !isFrom(NEWEST_TESTED, releaseOf(version))
}
