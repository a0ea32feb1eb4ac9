/**
 * The list of changes, and its part on other pages. They load on demand, as one script.
 *
 * @module
 */

export { ChangesPage } from './changes.tsx'
export { LatestChanges } from './latest.tsx'
