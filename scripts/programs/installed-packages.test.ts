import { expect, test } from 'vitest'
import { isInstalledFrom, isSamePlatform, stampFor } from './installed-packages.mjs'

const node = { version: 'v20.11.0', platform: 'linux', arch: 'x64' }
const laterNode = { ...node, version: 'v24.0.0' }

const lock = {
  packages: {
    '': { version: '0.1.0' },
    'node_modules/a': { version: '1.0.0', integrity: 'sha512-a' },
    'node_modules/for-another-machine': { version: '1.0.0', optional: true },
    'packages/ours': { version: '0.1.0' },
  },
}

const installed = {
  packages: {
    'node_modules/a': { version: '1.0.0', integrity: 'sha512-a' },
    'packages/ours': { version: '0.1.0' },
  },
}

/** Returns the installed packages with one changed, or removed if `change` is undefined. */
function installedBut(path: string, change: { version: string; integrity: string } | undefined) {
  const packages = Object.entries({ ...installed.packages, [path]: change })
  return {
    packages: Object.fromEntries(
      packages.flatMap(([name, found]) => (found === undefined ? [] : [[name, found]])),
    ),
  }
}

test('the stamp depends only on the lock file and the platform', () => {
  const stamp = stampFor('lock', node)

  expect(stampFor('lock', { ...node })).toBe(stamp)
  expect(stampFor('lock ', node)).not.toBe(stamp)
  expect(stampFor('lock', laterNode)).toBe(stamp)
  expect(stampFor('lock', { ...node, arch: 'arm64' })).not.toBe(stamp)
})

test('recognizes stamps of the same platform, even with different lock files', () => {
  const stamp = stampFor('lock', node)

  expect(isSamePlatform(stamp, stampFor('another lock', node))).toBe(true)
  expect(isSamePlatform(stamp, stampFor('lock', { ...node, platform: 'darwin' }))).toBe(false)
  expect(isSamePlatform('{"lock":"cut sho', stamp)).toBe(false)
  expect(isSamePlatform('{}', '{}')).toBe(false)
})

test('accepts the packages of the lock file without the builds for other platforms', () => {
  expect(isInstalledFrom(lock, installed)).toBe(true)
})

test.each([
  ['another version', 'node_modules/a', { version: '1.0.1', integrity: 'sha512-a' }],
  ['another content', 'node_modules/a', { version: '1.0.0', integrity: 'sha512-b' }],
  ['a missing package', 'node_modules/a', undefined],
  ['an additional package', 'node_modules/b', { version: '1.0.0', integrity: 'sha512-b' }],
])('rejects %s', (_, path, change) => {
  expect(isInstalledFrom(lock, installedBut(path, change))).toBe(false)
})
