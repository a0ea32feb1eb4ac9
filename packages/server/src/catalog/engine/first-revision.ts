/**
 * The first revision of a new catalog.
 *
 * Clients keep revisions as ETags, for conditional writes and to resume watches. If a catalog is
 * lost, its replacement must not reuse those revisions for different content. The new catalog does
 * not know the old revisions, so it derives a higher starting point from the wall clock.
 *
 * @module
 */

/**
 * More commits per millisecond than any engine can make. Revisions stay below 2^53 until the year
 * 2255.
 */
const REVISIONS_PER_MS = 1_000

/** Returns the revision of an empty catalog that is created at `wallMs`. */
export function firstRevision(wallMs: number): number {
  return wallMs * REVISIONS_PER_MS
}
