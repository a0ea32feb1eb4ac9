import { expect, test } from 'vitest'
import { oldestGlibc, parseNeeds, replacePrefix } from './binaries.ts'

const READELF = `
 0x0000000000000001 (NEEDED)             Shared library: [libcrypto.so.3]
 0x0000000000000001 (NEEDED)             Shared library: [libc.so.6]
 0x0000000000000001 (NEEDED)             Shared library: [ld-linux-x86-64.so.2]
 0x000000000000000e (SONAME)             Library soname: [libssl.so.3]
Version definition section '.gnu.version_d' contains 2 entries:
  0x001c: Rev: 1  Flags: none  Index: 2  Cnt: 1  Name: GLIBC_2.99
Version needs section '.gnu.version_r' contains 2 entries:
  0x0010:   Name: GLIBCXX_3.4.30  Flags: none  Version: 5
  0x0020:   Name: GLIBC_2.17  Flags: none  Version: 4
  0x0030:   Name: GLIBC_2.2.5  Flags: none  Version: 3`

test('reads the libraries apart from glibc, and the versions that glibc must have', () => {
  expect(parseNeeds(READELF)).toEqual({
    libraries: ['libcrypto.so.3'],
    glibcVersions: ['2.17', '2.2.5'],
  })
  expect(parseNeeds('There is no dynamic section in this file.')).toEqual({
    libraries: [],
    glibcVersions: [],
  })
})

test('the newest version of any binary decides, compared as numbers', () => {
  const addon = { libraries: [], glibcVersions: ['2.4', '2.34', '2.9'] }
  expect(oldestGlibc([parseNeeds(READELF), addon], ['libcrypto.so.3'])).toBe('2.34')
})

test('refuses a library that the package does not include', () => {
  expect(() => oldestGlibc([parseNeeds(READELF)], ['libz.so.1'])).toThrow('need libcrypto.so.3')
})

test('replaces each occurrence of a folder, and moves no other string', () => {
  const binary = Buffer.from('a\0/build/ssl\0-I/build -L/build/lib\0z\0')
  replacePrefix(binary, '/build', '/etc')
  expect(binary.toString()).toBe('a\0/etc/ssl\0\0\0-I/etc -L/etc/lib\0\0\0\0\0z\0')
})

test('refuses a folder that is longer than the one that it replaces', () => {
  expect(() => replacePrefix(Buffer.from('/b/ssl\0'), '/b', '/etc')).toThrow('does not fit')
})
