/**
 * The changelog that Debian's policy requires in each deb. It has one entry, for this build.
 *
 * @module
 */

import type { Build } from './editions.ts'

/** Returns the text of `changelog.Debian`. */
export function debianChangelog(build: Build, date: Date): string {
  const { edition, version, revision, maintainer } = build
  // The format needs the brackets, even if the builder has given no address.
  const author = maintainer.endsWith('>') ? maintainer : `${maintainer} <>`
  return [
    `${edition.name} (${version}-${revision}) unstable; urgency=medium`,
    '',
    `  * Build of Rollcall ${version}. changelog.gz lists the changes.`,
    '',
    ` -- ${author}  ${date.toUTCString().replace('GMT', '+0000')}`,
    '',
  ].join('\n')
}
