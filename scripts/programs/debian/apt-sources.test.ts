import { expect, test } from 'vitest'
import { aptLine, debianMirror, parseAptSources } from './apt-sources.ts'

test('parses one-line sources with options, and skips all but binary packages of "main"', () => {
  const text = [
    '# deb http://a.test/debian old main',
    'deb [arch=amd64 signed-by=/usr/share/keyrings/k.gpg] http://a.test/debian bookworm main contrib',
    'deb-src http://a.test/debian bookworm main',
    'deb http://b.test/x stable nonfree',
    'deb http://c.test/debian bookworm-updates main',
  ].join('\n')
  expect(parseAptSources('sources.list', text)).toEqual([
    { uri: 'http://a.test/debian', suite: 'bookworm', signedBy: '/usr/share/keyrings/k.gpg' },
    { uri: 'http://c.test/debian', suite: 'bookworm-updates', signedBy: undefined },
  ])
})

test('parses stanzas with several suites and comments, and skips disabled ones', () => {
  const text = `Types: deb
# a comment
URIs: http://a.test/debian
Suites: bookworm bookworm-updates
Components: main
Signed-By: /usr/share/keyrings/k.gpg

Enabled: no
Types: deb
URIs: http://b.test/debian
Suites: bookworm
Components: main
`
  const signedBy = '/usr/share/keyrings/k.gpg'
  expect(parseAptSources('debian.sources', text)).toEqual([
    { uri: 'http://a.test/debian', suite: 'bookworm', signedBy },
    { uri: 'http://a.test/debian', suite: 'bookworm-updates', signedBy },
  ])
})

test('formats a source for apt', () => {
  const source = { uri: 'http://a.test/debian', suite: 'trixie', signedBy: '/k.gpg' }
  expect(aptLine(source)).toBe(
    'deb [target=Packages signed-by=/k.gpg] http://a.test/debian trixie main',
  )
  expect(parseAptSources('x.list', aptLine(source))).toEqual([source])
})

test.for([
  [
    'its suite of updates',
    'deb http://a.test/x bookworm main\ndeb http://a.test/x bookworm-updates main',
  ],
  ['its key', 'deb [signed-by=/debian-archive-keyring.gpg] http://a.test/x bookworm main'],
  ['its path', 'deb http://a.test/debian/ bookworm main'],
] as const)('tells the Debian mirror from the repository of a vendor by %s', ([, mirror]) => {
  const debian = { ID: 'debian', VERSION_CODENAME: 'bookworm' }
  const vendor = 'deb [signed-by=/vendor.gpg] http://vendor.test/debian bookworm main'
  const sources = parseAptSources('a.list', `${vendor}\n${mirror}`)
  expect(debianMirror(sources, debian)?.uri).toContain('//a.test/')
  expect(debianMirror(sources.slice(0, 1), debian)).toBeUndefined()
})

test('Ubuntu has no Debian mirror', () => {
  const text = 'deb http://a.test/ubuntu noble main\ndeb http://a.test/ubuntu noble-updates main'
  const ubuntu = { ID: 'ubuntu', ID_LIKE: 'debian', VERSION_CODENAME: 'noble' }
  expect(debianMirror(parseAptSources('a.list', text), ubuntu)).toBeUndefined()
})
