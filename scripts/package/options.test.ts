import { expect, test } from 'vitest'
import { parseOptions } from './options.ts'

test('builds the first revision in all formats, unless the arguments say otherwise', () => {
  expect(parseOptions([])).toEqual({
    formats: ['tar.gz', 'deb', 'rpm'],
    revision: '1',
    maintainer: 'The Rollcall authors',
    out: 'dist-packages',
  })
  expect(
    parseOptions([
      'rpm',
      '--revision',
      '12',
      '--out',
      'x',
      'rpm',
      '--maintainer',
      'Jo Doe <jo@example.org>',
    ]),
  ).toEqual({
    formats: ['rpm'],
    revision: '12',
    maintainer: 'Jo Doe <jo@example.org>',
    out: 'x',
  })
})

test.each([
  ['zip', 'There is no format "zip"'],
  ['--revision=0', 'a number from 1'],
  ['--revision=1-beta', 'a number from 1'],
  ['--maintainer=Jo Doe', 'an email address'],
  ['--maintainer=jo@example.org', 'an email address'],
  ['--maintainer=Jo\nDoe <jo@example.org>', 'an email address'],
  ['--fast', "Unknown option '--fast'"],
])('refuses %s, and shows the usage', (argument, problem) => {
  expect(() => parseOptions([argument])).toThrow(new RegExp(`${problem}.*Usage: `, 's'))
})
