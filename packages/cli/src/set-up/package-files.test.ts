import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'

const SOURCES = join(ROOT, 'packages/cli/src')
/** Its text becomes a page of the manual, and is never printed. */
const REFERENCE = 'command-reference.ts'
const COMMENT_OR_IMPORT = /^\s*(\/\/|\/?\*)|\bfrom '/
/** A Markdown file, or a path that starts with a folder of the repository. */
const REPOSITORY_FILE =
  /(?<![\w/.-])(?:(?:bench|deploy|dist|docs|examples|packages|scripts|tests)\/[\w/.-]*\w|[\w/.-]+\.md\b)/g

const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  files: string[]
}

function unpackagedIn(text: string): string[] {
  return text
    .split('\n')
    .filter((line) => !COMMENT_OR_IMPORT.test(line))
    .flatMap((line) => line.match(REPOSITORY_FILE) ?? [])
    .filter((path) => !files.some((folder) => path.startsWith(`${folder}/`)))
}

test('no help text or message names a file that the installed package lacks', () => {
  const faults = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts') && !/\.test\.|\btesting\b/.test(name))
    .filter((name) => !name.endsWith(REFERENCE))
    .flatMap((name) =>
      unpackagedIn(readFileSync(join(SOURCES, name), 'utf8')).map((path) => `${name}: ${path}`),
    )

  expect(faults).toEqual([])
})

test.each([
  ['See docs/operate/production.md, step 3.', ['docs/operate/production.md']],
  ['See README.md, and run scripts/start.mjs.', ['README.md', 'scripts/start.mjs']],
  ['Copy deploy/rollcall.yaml, and open /ui/manual/docs/operate/production.html.', []],
])('finds the unpackaged files in: %s', (text, paths) => {
  expect(unpackagedIn(text)).toEqual(paths)
})
