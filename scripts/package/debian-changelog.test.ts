import { expect, test } from 'vitest'
import { debianChangelog } from './debian-changelog.ts'
import { SERVER_EDITION, type Build } from './editions.ts'

test.each([
  ['Jo Doe <jo@example.org>', 'Jo Doe <jo@example.org>'],
  ['The Rollcall authors', 'The Rollcall authors <>'],
])('has an entry for the build, by %s', (maintainer, author) => {
  const build = { edition: SERVER_EDITION, version: '1.2.3', revision: '4', maintainer } as Build
  const lines = debianChangelog(build, new Date(Date.UTC(2030, 0, 2))).split('\n')
  expect(lines[0]).toBe('rollcall-server (1.2.3-4) unstable; urgency=medium')
  expect(lines.at(-2)).toBe(` -- ${author}  Wed, 02 Jan 2030 00:00:00 +0000`)
})
