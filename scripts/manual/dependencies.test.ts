import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'

const PAGE = readFileSync(join(ROOT, 'docs/internals/dependencies.md'), 'utf8')
const PACKAGES = readdirSync(join(ROOT, 'packages')).filter((name) =>
  existsSync(join(ROOT, 'packages', name, 'package.json')),
)

function librariesOf(folder: string, kind: string): string[] {
  const manifest = JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8')) as Record<
    string,
    object
  >
  return Object.keys(manifest[kind] ?? {}).filter((name) => !name.startsWith('@rollcall/'))
}

/** The page has one row for all parts of CodeMirror. */
const asListed = (library: string) => library.replace(/^(@codemirror\/).*/, '$1*')

function declaredUsers() {
  const users: Record<string, string[]> = {}
  for (const name of PACKAGES) {
    const libraries = librariesOf(`packages/${name}`, 'dependencies').map(asListed)
    for (const library of new Set(libraries)) (users[library] ??= []).push(name)
  }
  for (const folder of ['.', 'tests', 'bench', ...PACKAGES.map((name) => `packages/${name}`)]) {
    for (const kind of ['dependencies', 'devDependencies'])
      for (const library of librariesOf(folder, kind)) users[asListed(library)] ??= ['development']
  }
  return users
}

function listedUsers() {
  const rows = PAGE.matchAll(/^\| (`[^|]+) \| ([^|]+) \|/gm)
  return Object.fromEntries(
    Array.from(rows).flatMap(([, names = '', users = '']) =>
      Array.from(names.matchAll(/`([^`]+)`/g), ([, name]) => [name, users.split(', ').sort()]),
    ),
  ) as unknown
}

test('the page of dependencies lists each library with the packages that declare it', () => {
  expect(listedUsers()).toEqual(declaredUsers())
})
